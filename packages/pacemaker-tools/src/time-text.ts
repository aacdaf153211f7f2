/** A time as the reference prints it, in that of this machine. @param seconds since the epoch */
export function timeText(seconds: string | number): string {
  const [day, month, date = '', year, time] = new Date(Number(seconds) * 1000).toString().split(' ');
  return [day, month, date.replace(/^0/, ' '), time, year].join(' ');
}

/** Seconds by which this machine's time is ahead of UTC. */
export function localOffsetSeconds(): number {
  return -new Date().getTimezoneOffset() * 60;
}
