import { codec, type MonitorAdvice, privateAttribute } from '@holdfast/model';

/** The node attribute with the monitors that this host's agents recommend, for the resources that lack one. */
export const MONITOR_ADVICE_ATTRIBUTE = privateAttribute('monitor-advice');

const DURATION = codec.where(codec.count, (ms) => ms > 0);
const TIMING = codec.lenient({ intervalMs: DURATION, timeoutMs: DURATION });
const BY_AGENT = codec.record(codec.lenient({ running: TIMING, promoted: TIMING }));

/** Reads that attribute, which is JSON. Anyone who may write attributes can have damaged it. */
export function monitorAdviceFromText(text: string | undefined): Readonly<Record<string, MonitorAdvice>> {
  try {
    return BY_AGENT.decode(JSON.parse(text ?? '{}'), 0);
  } catch {
    return {};
  }
}
