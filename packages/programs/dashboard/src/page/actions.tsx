import { useEffect, useRef, useState } from 'preact/hooks';
import {
  actionArguments,
  actionLabel,
  commandText,
  isDisruptive,
  isProcedure,
  type OperatorAction,
} from '../actions/operator-action.ts';
import type { ClusterView } from '../view/cluster-view.ts';
import { availableActions, destinationsFor, replicaNodes, type Subject } from './available-actions.ts';
import { Command } from './command.tsx';
import type { DatabaseKnowledge } from './database-knowledge.ts';
import type { ActionResult, LiveCluster } from './live-cluster.ts';
import { PowerOffForm } from './power-off-form.tsx';
import { plainText } from './time.tsx';

export interface ActionsProps {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly cluster: LiveCluster;
  readonly knowledge: DatabaseKnowledge;
}

type Step =
  | { readonly kind: 'choosing' }
  | { readonly kind: 'asking'; readonly action: OperatorAction }
  | { readonly kind: 'forecasting'; readonly action: OperatorAction }
  | { readonly kind: 'forecast'; readonly action: OperatorAction; readonly result: ActionResult }
  | { readonly kind: 'doing'; readonly action: OperatorAction; readonly progress: readonly string[] }
  | { readonly kind: 'done'; readonly action: OperatorAction; readonly result: ActionResult }
  | {
      readonly kind: 'failed';
      readonly action: OperatorAction;
      readonly problem: string;
      readonly progress: readonly string[];
    };

/** The actions on a resource or node. Each is previewed first and runs only after confirmation. */
export function Actions({ subject, view, cluster, knowledge }: ActionsProps) {
  const [step, setStep] = useState<Step>({ kind: 'choosing' });
  /** Counts the operator's choices, so that a late answer cannot bring back a preview that was abandoned. */
  const turn = useRef(0);
  const abandonFor = (next: Step) => {
    turn.current += 1;
    setStep(next);
  };
  const submit = async (kind: 'forecast' | 'action', action: OperatorAction) => {
    const isForecast = kind === 'forecast';
    let progress: readonly string[] = [];
    const onLine = (line: string) => {
      progress = [...progress, line];
      setStep({ kind: 'doing', action, progress });
    };
    abandonFor(isForecast ? { kind: 'forecasting', action } : { kind: 'doing', action, progress });
    const own = turn.current;
    try {
      const result =
        !isForecast && isProcedure(action)
          ? await cluster.runProcedure(action, onLine)
          : await cluster.post<ActionResult>(kind, action);
      if (isForecast && own !== turn.current) return;
      setStep({ kind: isForecast ? 'forecast' : 'done', action, result });
    } catch (error) {
      if (isForecast && own !== turn.current) return;
      setStep({
        kind: 'failed',
        action,
        progress,
        problem: error instanceof Error ? error.message : String(error),
      });
    }
  };
  const choose = (action: OperatorAction) =>
    action.kind === 'confirm' ? abandonFor({ kind: 'asking', action }) : void submit('forecast', action);
  useEffect(() => {
    if (subject.first) choose(subject.first);
  }, []);
  const isConfirming =
    (step.kind === 'asking' || step.kind === 'forecasting' || step.kind === 'forecast') &&
    step.action.kind === 'confirm';
  const mayConfirm = availableActions(subject, view, knowledge).some(({ kind }) => kind === 'confirm');
  // What the operator has seen says nothing about a later loss of the same node.
  useEffect(() => {
    if (isConfirming && !mayConfirm) abandonFor({ kind: 'choosing' });
  }, [isConfirming, mayConfirm]);
  return (
    <>
      <Choices
        subject={subject}
        view={view}
        knowledge={knowledge}
        // Another preview would replace the progress, and be replaced by it in turn.
        isLocked={step.kind === 'doing' && isProcedure(step.action)}
        chosen={'action' in step ? step.action : undefined}
        onChoose={choose}
      />
      {isConfirming && (
        <PowerOffForm
          name={subject.name}
          onEdit={() => choose(step.action)}
          onPreview={(action) => void submit('forecast', action)}
        />
      )}
      <div aria-live="polite">
        <Outcome step={step} onDo={(action) => void submit('action', action)} />
      </div>
    </>
  );
}

interface ChoicesProps extends Pick<ActionsProps, 'subject' | 'view' | 'knowledge'> {
  readonly isLocked: boolean;
  readonly chosen: OperatorAction | undefined;
  readonly onChoose: (action: OperatorAction) => void;
}

function Choices({ subject, view, knowledge, isLocked, chosen, onChoose }: ChoicesProps) {
  const [targets, setTargets] = useState<Readonly<Record<string, string>>>({});
  const buttonFor = (action: OperatorAction) => (
    <button
      type="button"
      key={action.kind}
      class={isDisruptive(action) ? 'hard' : undefined}
      aria-pressed={chosen?.kind === action.kind}
      onClick={() => onChoose(action)}
    >
      {actionLabel(action)}
    </button>
  );
  const withTarget = (action: OperatorAction, nodes: readonly string[], anyText: string) => {
    // After a switchover, the node that was selected is no longer among the choices.
    const to = nodes.find((name) => name === targets[action.kind]);
    return (
      <span key={action.kind} class="joined">
        {buttonFor({ ...action, ...(to === undefined ? {} : { to }) })}
        <select
          aria-label={`${actionLabel(action)} to`}
          value={to ?? ''}
          onChange={({ currentTarget }) => setTargets({ ...targets, [action.kind]: currentTarget.value })}
        >
          <option value="">to {anyText}</option>
          {nodes.map((name) => (
            <option key={name} value={name}>
              to {name}
            </option>
          ))}
        </select>
      </span>
    );
  };
  return (
    <fieldset class="choices" aria-label="Actions" disabled={isLocked}>
      {availableActions(subject, view, knowledge).map((action) => {
        if (action.kind === 'move')
          return withTarget(action, destinationsFor(subject, view), 'any other node');
        if (action.kind === 'switchover')
          return withTarget(action, replicaNodes(knowledge), 'the best replica');
        return buttonFor(action);
      })}
    </fieldset>
  );
}

function Outcome({ step, onDo }: { readonly step: Step; readonly onDo: (action: OperatorAction) => void }) {
  if (step.kind === 'choosing')
    return <p class="quiet">Each action shows a preview first. Nothing changes until you confirm it.</p>;
  if (step.kind === 'asking') return null;
  const { action } = step;
  const command = <Command text={commandText(actionArguments(action))} />;
  if (step.kind === 'forecasting') return <p class="busy">Computing the preview …</p>;
  if (step.kind === 'doing')
    return (
      <>
        <Lines lines={step.progress} />
        <p class="busy">Waiting for the action to complete …</p>
        {command}
      </>
    );
  if (step.kind === 'failed')
    return (
      <>
        <Lines lines={step.progress} />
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
            ? 'Preview'
            : 'Done'
          : isForecast
            ? 'This action is not possible'
            : 'The action failed'}
      </h3>
      {/* The dry run compares with a plan in which the fencing succeeds, and so predicts no effect. */}
      {ok && isForecast && action.kind === 'confirm' ? (
        <p>{action.name} will count as fenced, and its resources can start on the other nodes.</p>
      ) : (
        <Lines lines={lines} />
      )}
      {complaints.map((line) => (
        <p key={line} class={ok ? 'caution' : ''}>
          {line.replace(/^warning: /, '')}
        </p>
      ))}
      {command}
      {ok && isForecast && (
        <button type="button" class={isDisruptive(action) ? 'go hard' : 'go'} onClick={() => onDo(action)}>
          {actionLabel(action)} {action.kind === 'confirm' && 'of '}
          {action.name}
          {action.about === 'resource' && action.to !== undefined && ` to ${action.to}`}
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
            <li key={line}>{plainText(line.trim())}</li>
          ))}
        </ul>
      )}
      {sentences.map((line, at) => (
        <p key={`${at} ${line}`} class={steps.length > 0 ? 'quiet' : ''}>
          {plainText(line)}
        </p>
      ))}
    </>
  );
}
