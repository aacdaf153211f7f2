import { parseDurationMs } from '@holdfast/model';

/** Parses `pcmk_host_list`: names separated by spaces, commas or semicolons. */
export function readHostList(text: string | undefined): string[] {
  return (text ?? '').split(/[\s,;]+/).filter((name) => name !== '');
}

/**
 * Parses `pcmk_host_map`, e.g. `node1:1;node2:2,3`. Semicolons or spaces separate entries; commas do not. A backslash
 * escapes the next character, as in Pacemaker 2.1.
 */
export function readHostMap(text: string | undefined): Map<string, string> {
  const map = new Map<string, string>();
  for (const part of text?.match(/(?:\\.|[^\s;\\])+/g) ?? []) {
    const match = /^([^:=]+)[:=](.+)$/.exec(part);
    if (match?.[1] && match[2]) map.set(match[1].toLowerCase(), match[2].replace(/\\(.)/g, '$1'));
  }
  return map;
}

/** Parses `pcmk_delay_base`: a single duration, or per-target durations such as `node1:1s;node2:5s`. */
export function readDelayByTarget(text: string | undefined, target: string): number {
  if (text === undefined) return 0;
  const own = /[:=]/.test(text) ? readHostMap(text).get(target.toLowerCase()) : text;
  return parseDurationMs(own ?? '') ?? 0;
}
