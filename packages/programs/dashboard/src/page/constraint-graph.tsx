import type { ConstraintLink } from '../view/resource-details.ts';
import { useShortened } from './shortened.tsx';

/** The geometry in SVG units. Each neighbour has a row of its own, so that edges never cross. */
const WIDTH = 400;
const TRUNK_X = 14;
const BOX_X = 200;
const BOX_HEIGHT = 36;
const LINE_HEIGHT = 13;
const GAP = 8;
const MAX_LINKS = 8;

export interface ConstraintGraphProps {
  readonly name: string;
  readonly links: readonly ConstraintLink[];
  /** Returns the function that opens a neighbour's panel, or undefined if it has none, like a tag. */
  readonly opener: (link: ConstraintLink) => (() => void) | undefined;
}

/** Draws a resource with what it depends on above it, and what depends on it below. */
export function ConstraintGraph({ name, links, opener }: ConstraintGraphProps) {
  const [above, moreAbove] = useShortened(
    links.filter(({ side }) => side !== 'neededBy'),
    MAX_LINKS,
  );
  const [below, moreBelow] = useShortened(
    links.filter(({ side }) => side === 'neededBy'),
    MAX_LINKS,
  );
  let height = 1;
  const place = (link?: ConstraintLink): number => {
    // Labels stand on their edge, so more than one needs room above the box.
    const y = height + Math.max(0, (link?.labels.length ?? 0) * LINE_HEIGHT + 2 - BOX_HEIGHT / 2 - GAP / 2);
    height = y + BOX_HEIGHT + GAP;
    return y;
  };
  const upper = above.map((link) => ({ link, y: place(link) + GAP / 2 }));
  const ownY = place() + GAP / 2;
  const lower = below.map((link) => ({ link, y: place(link) + GAP / 2 }));
  return (
    <>
      {moreAbove}
      <svg class="graph" viewBox={`0 0 ${WIDTH} ${height}`} aria-label={`Constraints of ${name}`}>
        <marker
          id="arrow"
          viewBox="0 0 8 8"
          refX="8"
          refY="4"
          markerWidth="7"
          markerHeight="7"
          orient="auto-start-reverse"
        >
          <path d="M0 0 8 4 0 8z" />
        </marker>
        <g class="own">
          <rect x="1" y={ownY} width={BOX_X - 20} height={BOX_HEIGHT} rx="6" />
          <text x="12" y={ownY + 23}>
            {shorten(name, 20)}
          </text>
        </g>
        {[...upper, ...lower].map(({ link, y }) => (
          <Neighbour key={link.side + link.target} link={link} y={y} ownY={ownY} onOpen={opener(link)} />
        ))}
      </svg>
      {moreBelow}
    </>
  );
}

interface NeighbourProps {
  readonly link: ConstraintLink;
  readonly y: number;
  readonly ownY: number;
  readonly onOpen: (() => void) | undefined;
}

function Neighbour({ link: { side, target, labels, sources }, y, ownY, onOpen }: NeighbourProps) {
  const middle = y + BOX_HEIGHT / 2;
  const isBelow = side === 'neededBy';
  const path = `M${TRUNK_X} ${isBelow ? ownY + BOX_HEIGHT : ownY}V${middle + (isBelow ? -8 : 8)}Q${TRUNK_X} ${middle} ${TRUNK_X + 8} ${middle}H${BOX_X}`;
  const description = `${labels.join(', ')} ${target} (${sources.join(', ')})`;
  const button = onOpen && {
    role: 'button' as const,
    tabindex: 0,
    onClick: onOpen,
    onKeyDown: ({ key }: KeyboardEvent) => key === 'Enter' && onOpen(),
  };
  return (
    <g {...button} aria-label={description}>
      <title>{description}</title>
      <path class="edge" d={path} {...{ [isBelow ? 'marker-start' : 'marker-end']: 'url(#arrow)' }} />
      {labels.map((label, at) => (
        <text
          key={label}
          class="small"
          x={TRUNK_X + 10}
          y={middle - 4 - (labels.length - 1 - at) * LINE_HEIGHT}
        >
          {shorten(label, 29)}
        </text>
      ))}
      <rect
        x={BOX_X}
        y={y}
        width={WIDTH - BOX_X - 1}
        height={BOX_HEIGHT}
        rx={side === 'place' ? BOX_HEIGHT / 2 : 6}
      />
      <text x={BOX_X + 14} y={y + 16}>
        {shorten(target, 24)}
      </text>
      <text class="small" x={BOX_X + 14} y={y + 29}>
        {shorten(sources.join(', '), 29)}
      </text>
    </g>
  );
}

function shorten(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length - 1)}…` : text;
}
