import { useEffect, useRef, useState } from 'preact/hooks';
import { commandText, type Deed, deedLabel, deedWords, isHardDeed } from '../deeds/deed.ts';
import type { ClusterView } from '../view/cluster-view.ts';
import { Command } from './command.tsx';
import { choicesFor, destinationsFor, type Subject } from './deed-choices.ts';
import type { DeedResult, LiveCluster } from './live-cluster.ts';

export interface DeedDialogProps {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly cluster: LiveCluster;
  readonly onClose: () => void;
}

type Step =
  | { readonly kind: 'choosing' }
  | { readonly kind: 'forecasting'; readonly deed: Deed }
  | { readonly kind: 'forecast'; readonly deed: Deed; readonly result: DeedResult }
  | { readonly kind: 'doing'; readonly deed: Deed }
  | { readonly kind: 'done'; readonly deed: Deed; readonly result: DeedResult }
  | { readonly kind: 'failed'; readonly deed: Deed; readonly problem: string };

/** The dialog for a resource or node. Each action is previewed first and runs only after confirmation. */
export function DeedDialog({ subject, view, cluster, onClose }: DeedDialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [step, setStep] = useState<Step>({ kind: 'choosing' });
  const ask = async (kind: 'forecast' | 'deed', deed: Deed) => {
    const isForecast = kind === 'forecast';
    setStep({ kind: isForecast ? 'forecasting' : 'doing', deed });
    try {
      const result = await cluster.ask(kind, deed);
      setStep({ kind: isForecast ? 'forecast' : 'done', deed, result });
    } catch (error) {
      setStep({ kind: 'failed', deed, problem: error instanceof Error ? error.message : String(error) });
    }
  };
  useEffect(() => {
    dialog.current?.showModal();
    if (subject.first) void ask('forecast', subject.first);
  }, []);
  return (
    <dialog ref={dialog} onClose={onClose} aria-labelledby="deed-title">
      <form method="dialog" class="heading">
        <h2 id="deed-title">{subject.name}</h2>
        <button type="submit" class="small">
          Close
        </button>
      </form>
      <About subject={subject} view={view} />
      <Choices
        subject={subject}
        view={view}
        chosen={'deed' in step ? step.deed : undefined}
        onChoose={(deed) => void ask('forecast', deed)}
      />
      <div aria-live="polite">
        <Outcome step={step} onDo={(deed) => void ask('deed', deed)} />
      </div>
    </dialog>
  );
}

function About({ subject: { about, name }, view }: Pick<DeedDialogProps, 'subject' | 'view'>) {
  if (about === 'member') {
    const member = view.members.find((each) => each.name === name);
    if (!member) return <p>It is no member any more.</p>;
    return (
      <p>
        {[member.state, ...member.marks].join(', ')}. {member.loss}
      </p>
    );
  }
  const resource = view.resources.find(({ id }) => id === name);
  if (!resource) {
    const parts = view.resources.filter(({ parents }) => parents.includes(name)).map(({ id }) => id);
    return <p>{parts.length > 0 ? `Holds ${parts.join(', ')}.` : 'It is not configured any more.'}</p>;
  }
  const places = Object.keys(resource.copies);
  return (
    <p>
      {resource.state}
      {places.length > 0 && ` on ${places.join(', ')}`} <span class="quiet">{resource.agent}</span>
      {resource.reason !== undefined && <span class="reason">{resource.reason}</span>}
    </p>
  );
}

interface ChoicesProps extends Pick<DeedDialogProps, 'subject' | 'view'> {
  readonly chosen: Deed | undefined;
  readonly onChoose: (deed: Deed) => void;
}

function Choices({ subject, view, chosen, onChoose }: ChoicesProps) {
  const [to, setTo] = useState('');
  const choices = choicesFor(subject, view);
  const destinations = destinationsFor(subject, view);
  const buttonFor = (deed: Deed) => (
    <button
      type="button"
      key={deed.kind}
      aria-pressed={chosen?.kind === deed.kind}
      onClick={() => onChoose(deed)}
    >
      {deedLabel(deed)}
    </button>
  );
  return (
    <fieldset class="choices" aria-label="Actions">
      {choices.map((deed) =>
        deed.kind === 'move' ? (
          <span key="move" class="joined">
            {buttonFor({ ...deed, ...(to === '' ? {} : { to }) })}
            <select
              aria-label="Move to"
              value={to}
              onChange={({ currentTarget }) => setTo(currentTarget.value)}
            >
              <option value="">away</option>
              {destinations.map((name) => (
                <option key={name} value={name}>
                  to {name}
                </option>
              ))}
            </select>
          </span>
        ) : (
          buttonFor(deed)
        ),
      )}
    </fieldset>
  );
}

function Outcome({ step, onDo }: { readonly step: Step; readonly onDo: (deed: Deed) => void }) {
  if (step.kind === 'choosing')
    return (
      <p class="quiet">Each action first shows what it would lead to. Nothing is done before you agree.</p>
    );
  const { deed } = step;
  const command = <Command text={commandText(deedWords(deed))} />;
  if (step.kind === 'forecasting') return <p class="busy">Working out what this would lead to …</p>;
  if (step.kind === 'doing')
    return (
      <>
        <p class="busy">Asked for. Waiting until it is done …</p>
        {command}
      </>
    );
  if (step.kind === 'failed')
    return (
      <>
        <p class="refused">{step.problem}</p>
        {command}
      </>
    );
  const { ok, lines, complaints } = step.result;
  const isForecast = step.kind === 'forecast';
  return (
    <div class={ok ? 'outcome' : 'outcome refused'}>
      <h3>
        {ok
          ? isForecast
            ? 'This would happen'
            : 'Done'
          : isForecast
            ? 'This cannot be done'
            : 'It did not work'}
      </h3>
      <Lines lines={lines} />
      {complaints.map((line) => (
        <p key={line} class={ok ? 'caution' : ''}>
          {line.replace(/^warning: /, '')}
        </p>
      ))}
      {command}
      {ok && isForecast && (
        <button type="button" class={isHardDeed(deed) ? 'go hard' : 'go'} onClick={() => onDo(deed)}>
          {deedLabel(deed)} {deed.name}
          {deed.about === 'resource' && deed.to !== undefined && ` to ${deed.to}`}
        </button>
      )}
    </div>
  );
}

/** Renders command output. Indented lines are the predicted steps and become a list. */
function Lines({ lines }: { readonly lines: readonly string[] }) {
  const steps = lines.filter((line) => line.startsWith('  '));
  const isHeading = (line: string, at: number) => line.endsWith(':') && lines[at + 1]?.startsWith('  ');
  const sentences = lines.filter((line, at) => !line.startsWith('  ') && !isHeading(line, at));
  return (
    <>
      {steps.length > 0 && (
        <ul class="steps">
          {steps.map((line) => (
            <li key={line}>{line.trim()}</li>
          ))}
        </ul>
      )}
      {sentences.map((line) => (
        <p key={line} class={steps.length > 0 ? 'quiet' : ''}>
          {line}
        </p>
      ))}
    </>
  );
}
