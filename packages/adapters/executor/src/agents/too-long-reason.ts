/** Longest `NAME=VALUE` that Linux accepts: MAX_ARG_STRLEN of execve(2) minus the terminating NUL. */
const LONGEST_VARIABLE_BYTES = 131_071;

/** Explains an E2BIG error, naming the oversized parameter if there is one. */
export function tooLongReason(env: Readonly<Record<string, string>>): string {
  for (const [name, value] of Object.entries(env)) {
    const bytes = Buffer.byteLength(`${name}=${value}`);
    if (bytes <= LONGEST_VARIABLE_BYTES) continue;
    const parameter = name.replace(/^OCF_RESKEY_/, '');
    const longest = LONGEST_VARIABLE_BYTES - Buffer.byteLength(`${name}=`);
    return `parameter ${parameter} is too long: ${Buffer.byteLength(value)} bytes (the system limit is ${longest})`;
  }
  return 'the total size of the parameters exceeds the system limit';
}
