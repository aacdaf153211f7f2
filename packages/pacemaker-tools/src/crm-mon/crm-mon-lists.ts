const STOPPED_LINE = /:\t Stopped|\* Stopped( \(.*\))?: \[/;

function depthOf(line: string): number {
  return line.search(/\S/);
}

/** Lines that stand beside this one below a clone; none where it is below something else. */
function besidesInClone(lines: readonly string[], at: number): readonly string[] {
  const depth = depthOf(lines[at] ?? '');
  const start = lines.findLastIndex((line, index) => index < at && line !== '' && depthOf(line) < depth);
  if (!/^ *\* Clone Set: /.test(lines[start] ?? '')) return [];
  const end = lines.findIndex((line, index) => index > at && depthOf(line) < depth);
  return lines.slice(start + 1, end < 0 ? undefined : end);
}

/** Lines of stopped resources, below those of what they are part of, and where the other copies of a clone run. */
export function stoppedOnly(text: string): string {
  const [, ...lines] = text.split('\n');
  const above: string[] = [];
  const stopped = lines.flatMap((line, at) => {
    above.length = Math.max(0, line.search(/\S/) / 2 - 1);
    above.push(line);
    const isShown = [line, ...besidesInClone(lines, at)].some((each) => STOPPED_LINE.test(each));
    return isShown ? above.splice(0).filter((each) => each !== '') : [];
  });
  return ['Inactive Resources:', ...(stopped.length === 0 ? ['  * No inactive resources'] : stopped)].join(
    '\n',
  );
}

/** Lines of what runs. @param copies stopped copies are told beside others of the clone that run */
export function activeOnly(text: string, copies: boolean): string {
  const [, ...lines] = text.split('\n');
  const runs = (line: string): boolean => line !== '' && !STOPPED_LINE.test(line);
  const told = lines.filter((line, at) => runs(line) || (copies && besidesInClone(lines, at).some(runs)));
  // What only had stopped parts has none left.
  const active: string[] = [];
  for (const line of told.reverse())
    if (!line.endsWith(':') || depthOf(active.at(-1) ?? '') > depthOf(line)) active.push(line);
  active.reverse();
  return ['Active Resources:', ...(active.length === 0 ? ['  * No active resources'] : active)].join('\n');
}
