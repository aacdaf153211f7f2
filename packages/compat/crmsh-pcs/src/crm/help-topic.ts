/** Maps a crmsh help topic (a level, a command or both) to the arguments of `holdfast help`. */
export function helpTopic(args: readonly string[], level?: string): readonly string[] {
  return ['crm', ...(level === undefined ? [] : [level]), ...args];
}
