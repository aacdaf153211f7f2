/** The group whose members may use the control socket; created by systemd-sysusers. */
const OPERATORS_GROUP = 'haclient';

/**
 * Switches a root daemon to root's group, so that its child processes do not inherit the operators' group. Otherwise a
 * service that drops only its user id could change the configuration and so act as root. Returns the group for the
 * control socket: the one that the process was started with (set by older or custom systemd units), else `haclient`.
 * Returns null if the socket keeps the process's own group.
 */
export function keepGroupForSocket(): number | null {
  if (process.getuid?.() !== 0) return null;
  const startedWith = process.getgid!();
  const group = startedWith === 0 ? groupNamed(OPERATORS_GROUP) : startedWith;
  process.setgid!(0);
  process.setgroups!([]);
  return group;
}

/** Resolves a group name through the system's name service, by briefly making it the effective group. */
function groupNamed(name: string): number | null {
  try {
    process.setegid!(name);
    return process.getegid!();
  } catch {
    return null;
  } finally {
    process.setegid!(0);
  }
}
