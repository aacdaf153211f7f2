// Draws the downtime of each workload and product as stacked bars, in SVG.
import { KINDS, type Kind } from './schedule.ts';
import { type Run, sumOf } from './tables.ts';
import { WORKLOADS } from './workloads.ts';

/** The colours are from Okabe and Ito's palette, which colour-blind readers can tell apart. */
const NAMED: readonly { label: string; colour: string; kinds: readonly Kind[] }[] = [
  { label: 'lost host', colour: '#0072b2', kinds: ['power loss', 'hang'] },
  { label: 'bad device', colour: '#56b4e9', kinds: ['power loss with BMC', 'slow device'] },
  { label: 'service', colour: '#d55e00', kinds: ['service crash', 'broken configuration'] },
  { label: 'carrier', colour: '#e69f00', kinds: ['carrier loss'] },
  { label: 'pause, cut', colour: '#009e73', kinds: ['pause', 'long pause', 'short cut'] },
  { label: 'double fault', colour: '#cc79a7', kinds: ['double fault'] },
];
const OTHERS = KINDS.filter((kind) => !NAMED.some(({ kinds }) => kinds.includes(kind)));
const SEGMENTS = [...NAMED, { label: 'other', colour: '#999999', kinds: OTHERS }];

const WIDTH = 760;
const MARGIN = 16;
const BARS = { left: 150, width: 540, height: 20 };
const LINE = 26;

const text = (x: number, y: number, words: string, weight = 'normal') =>
  `<text x="${x.toFixed(1)}" y="${y + 15}" font-weight="${weight}">${words}</text>`;
const box = (x: number, y: number, width: number, height: number, colour: string) =>
  `<rect x="${x.toFixed(1)}" y="${y}" width="${width.toFixed(1)}" height="${height}" fill="${colour}"/>`;

/** Returns the mean over the seeds, in seconds. */
const meanOf = (runs: readonly Run[], kinds?: readonly Kind[]) =>
  sumOf(runs, 'downtimeMs', kinds) / runs.length / 1000;

function bar(name: string, runs: readonly Run[], y: number, scale: number): string[] {
  let x = BARS.left;
  const boxes = SEGMENTS.map(({ colour, kinds }) => {
    const width = meanOf(runs, kinds) * scale;
    x += width;
    return box(x - width, y, width, BARS.height, colour);
  });
  return [text(MARGIN, y, name), ...boxes, text(x + 6, y, `${Math.round(meanOf(runs))} s`)];
}

export function chartOf(runs: readonly Run[]): string {
  const workloads = [...Map.groupBy(runs, ({ workload }) => workload)].map(
    ([workload, own]) => [WORKLOADS[workload].title, [...Map.groupBy(own, ({ name }) => name)]] as const,
  );
  const longest = Math.max(1, ...workloads.flatMap(([, products]) => products.map(([, own]) => meanOf(own))));
  const title = 'Seconds without service in one schedule of faults and planned work';
  const parts = [text(MARGIN, MARGIN, title, 'bold')];
  let y = MARGIN + LINE;
  let x = MARGIN;
  for (const { label, colour } of SEGMENTS) {
    parts.push(box(x, y + 4, 12, 12, colour), text(x + 17, y, label));
    x += 40 + 7 * label.length;
  }
  for (const [name, products] of workloads) {
    y += LINE + 10;
    parts.push(text(MARGIN, y, name, 'bold'));
    for (const [product, own] of products) {
      y += LINE;
      parts.push(...bar(product, own, y, BARS.width / longest));
    }
  }
  const height = y + LINE + MARGIN;
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" \
role="img" font-family="sans-serif" font-size="14" fill="#222222">
<title>${title}</title>
${[box(0, 0, WIDTH, height, '#ffffff'), ...parts].join('\n')}
</svg>
`;
}
