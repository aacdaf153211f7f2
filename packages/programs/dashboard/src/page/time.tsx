import { withPlainFencingReasons } from '@holdfast/health';
import { formatAge } from '@holdfast/model';
import { useEffect, useState } from 'preact/hooks';

/** Formats a local time of day, with the date if it is 20 hours old or more. */
export function clockText(atMs: number): string {
  const at = new Date(atMs);
  const two = (number: number): string => String(number).padStart(2, '0');
  const time = `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`;
  if (Date.now() - atMs < 20 * 3_600_000) return time;
  return `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} ${time}`;
}

/** Names the zone of all times on the page, which is the browser's. */
export function TimeZone() {
  return <p class="zone quiet">Times are in {Intl.DateTimeFormat().resolvedOptions().timeZone}.</p>;
}

/** Prepares a cluster message for display: plain words, local times for ISO timestamps, and real arrows. */
export function plainText(text: string): string {
  return withPlainFencingReasons(text)
    .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (instant) => clockText(Date.parse(instant)))
    .replaceAll(' -> ', ' → ');
}

/** Hook that returns the current time and re-renders the component at the given interval. */
export function useNow(everyMs: number): number {
  const [now, setNow] = useState(Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
  return now;
}

/** Shows a time of day and its age. */
export function When({ atMs, word }: { readonly atMs: number; readonly word?: string }) {
  const now = useNow(5_000);
  return (
    <time dateTime={new Date(atMs).toISOString()}>
      {word} {clockText(atMs)} <span class="quiet">({formatAge(now - atMs)})</span>
    </time>
  );
}
