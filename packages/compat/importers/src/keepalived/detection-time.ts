import { formatDuration } from '@holdfast/model';
import { DETECTION_TIMEOUT_MS } from '@holdfast/protocol';
import { type BlockReader, numberIn } from './block-reader.ts';
import type { ReportOutcome } from './line-outcomes.ts';

/** keepalived's defaults for `advert_int`, in seconds, and for `down_timer_adverts`. */
const DEFAULTS = { interval: '1', adverts: '3' } as const;

/**
 * Reports the detection timeout that corresponds to the timing of a VRRP instance. A backup takes over when it has
 * missed `down_timer_adverts` advertisements, plus a skew that depends on its priority (RFC 5798, section 6.1).
 */
export function reportDetectionTime(settings: BlockReader, report: ReportOutcome): void {
  const interval = settings.one('advert_int');
  const adverts = settings.one('down_timer_adverts');
  const seconds = numberIn(interval ? interval.words[1] : DEFAULTS.interval, 0.01, 255);
  const count = numberIn(adverts ? adverts.words[1] : DEFAULTS.adverts, 1, 100);
  if (seconds === undefined || count === undefined) return;
  const detectionMs = Math.round(seconds * count * 1000);
  const { minSupported, max } = DETECTION_TIMEOUT_MS;
  const nearestMs = Math.min(Math.max(detectionMs, minSupported), max);
  const reason =
    `keepalived detects a lost node after about ${formatDuration(detectionMs)}: ` +
    `use holdfast cluster init --detection-timeout ${formatDuration(nearestMs)}` +
    (nearestMs === detectionMs ? '' : ', the nearest supported value');
  for (const statement of [interval, adverts]) if (statement) report(statement, ['dropped', reason]);
}
