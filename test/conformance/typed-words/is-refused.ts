/** Matches the error messages of crmsh, of the tools that it calls, and of Holdfast. */
const REFUSAL =
  /^(ERROR|error|Error|Call cib_\w+ failed|crm_\w+: (Error|Could not map|Resource '.*' not moved)|Attribute '.*' not found for|\/bin\/sh: \d+)\b/;

/** Returns whether the output shows that a line was refused. */
export function isRefused(printed: readonly string[]): boolean {
  return printed.some((each) => REFUSAL.test(each));
}
