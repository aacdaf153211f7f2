/** Formats a time as Pacemaker does, in the local time zone. @param seconds since the epoch */
export function timeText(seconds: string | number): string {
  const at = new Date(Number(seconds) * 1000);
  // The value may come from an attribute, which anyone can set.
  if (Number.isNaN(at.getTime())) return String(seconds);
  const [day, month, date = '', year, time] = at.toString().split(' ');
  return [day, month, date.replace(/^0/, ' '), time, year].join(' ');
}

/** Returns the local time zone's offset from UTC in seconds. */
export function localOffsetSeconds(): number {
  return -new Date().getTimezoneOffset() * 60;
}
