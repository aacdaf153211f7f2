import { formatAge } from '@holdfast/model';
import { useState } from 'preact/hooks';
import type { PeriodView, Span, TimelineView } from '../view/cluster-view.ts';
import { Acknowledged } from './acknowledgement.tsx';
import type { Subject } from './available-actions.ts';
import { IncidentLinks } from './incident-links.tsx';
import { useShortened } from './shortened.tsx';
import { clockText, plainText } from './time.tsx';

const PERIODS = {
  outage: { label: 'Outage', axis: undefined },
  hour: { label: '1 hour', axis: ['1 h ago', '30 min', 'now'] },
  day: { label: '24 hours', axis: ['24 h ago', '12 h', 'now'] },
  week: { label: '7 days', axis: ['7 days ago', '', 'now'] },
} as const;

export interface TimelineProps {
  readonly timeline: TimelineView | undefined;
  readonly isQuorate: boolean;
  readonly onChoose: (subject: Subject) => void;
}

/** Shows the incidents and the downtime of each resource. It zooms to an outage until a period is selected. */
export function Timeline({ timeline, isQuorate, onChoose }: TimelineProps) {
  const [wanted, choose] = useState<keyof typeof PERIODS>('outage');
  const chosen = timeline?.[wanted] || wanted !== 'outage' ? wanted : 'day';
  const period = timeline?.[chosen];
  const isUnreadable = timeline?.coverage === 'unavailable';
  return (
    <section class={`card timeline ${chosen}`} aria-label="Timeline">
      <div class="heading">
        <h2>Timeline</h2>
        <span class="joined">
          {([...(timeline?.outage ? (['outage'] as const) : []), 'hour', 'day', 'week'] as const).map(
            (each) => (
              <button
                type="button"
                class="small"
                key={each}
                aria-pressed={each === chosen}
                onClick={() => choose(each)}
              >
                {PERIODS[each].label}
              </button>
            ),
          )}
        </span>
      </div>
      {!period && <p class="quiet">Reading the history …</p>}
      {period && (!isUnreadable || period.downtime.length > 0) && (
        <Period
          period={period}
          axis={PERIODS[chosen].axis ?? axisOf(period)}
          isQuorate={isQuorate}
          onChoose={onChoose}
        />
      )}
      {isUnreadable && (
        <p class="quiet">The history is unavailable, or you do not have permission to read it.</p>
      )}
      {!isQuorate && (
        <p class="caution">
          Without quorum, the current downtime is unknown. Outages may be longer than shown.
        </p>
      )}
      {timeline?.coverage === 'partial' && (
        <p class="caution">Incomplete: part of the history could not be read.</p>
      )}
    </section>
  );
}

interface PeriodProps extends Pick<TimelineProps, 'isQuorate' | 'onChoose'> {
  readonly period: PeriodView;
  readonly axis: readonly string[];
}

function Period({ period, axis, isQuorate, onChoose }: PeriodProps) {
  const { incidents, downtime } = period;
  const [shown, more] = useShortened(downtime, 6);
  const resolved = incidents.filter(({ open }) => !open).reverse();
  return (
    <>
      <div class="lanes">
        <b>Incidents</b>
        <Lane period={period} spans={incidents} />
        <span>{incidents.length}</span>
        {shown.map(({ resource, outages, totalMs }) => [
          <button
            type="button"
            class="name"
            key={resource}
            title={resource}
            onClick={() => onChoose({ about: 'resource', name: resource })}
          >
            {resource}
          </button>,
          <Lane key={`${resource} lane`} period={period} spans={outages} />,
          <span key={`${resource} total`} title="Total downtime">
            {formatAge(totalMs)}
          </span>,
        ])}
        <p class="axis">
          {axis.map((label) => (
            <span key={label}>{label}</span>
          ))}
        </p>
      </div>
      {isQuorate && downtime.length === 0 && <p class="quiet">No downtime was recorded.</p>}
      {more}
      {resolved.length > 0 && (
        <details>
          <summary>
            {resolved.length} resolved {resolved.length === 1 ? 'incident' : 'incidents'}
          </summary>
          <ul class="entries">
            {resolved.map((each) => (
              <li key={each.id}>
                <p class="meta">
                  {periodText(each)} <span>{each.id}</span>
                </p>
                {plainText(each.text)}
                <IncidentLinks id={each.id} runbook={each.runbook} />
                {each.acknowledged && <Acknowledged {...each.acknowledged} />}
              </li>
            ))}
          </ul>
        </details>
      )}
    </>
  );
}

interface LaneProps {
  readonly period: Span;
  readonly spans: readonly (Span & { readonly level?: string; readonly text?: string })[];
}

function Lane({ period, spans }: LaneProps) {
  const percent = (ms: number) => `${(100 * ms) / (period.untilMs - period.sinceMs)}%`;
  return (
    <div class="lane" role="img" aria-label={spans.slice(-5).map(periodText).join('; ') || 'none'}>
      {spans.map((span, at) => (
        <i
          key={at}
          class={span.level}
          title={`${periodText(span)} ${plainText(span.text ?? '')}`}
          style={{
            right: percent(period.untilMs - span.untilMs),
            width: percent(span.untilMs - span.sinceMs),
          }}
        />
      ))}
    </div>
  );
}

function axisOf({ sinceMs, untilMs }: Span): string[] {
  return [`${formatAge(untilMs - sinceMs)} ago`, formatAge((untilMs - sinceMs) / 2), 'now'];
}

function periodText({ sinceMs, untilMs }: Span): string {
  return `${clockText(sinceMs)}, for ${formatAge(untilMs - sinceMs)}`;
}
