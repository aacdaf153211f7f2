/** Returns the CPU time in milliseconds used since `since`. Other load on the host does not affect it. */
export function cpuMsSince(since: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(since);
  return (user + system) / 1000;
}
