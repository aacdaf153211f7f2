import { useEffect, useRef, useState } from 'preact/hooks';
import {
  actionArguments,
  actionLabel,
  commandText,
  isDisruptive,
  isProcedure,
  type OperatorAction,
} from '../actions/operator-action.ts';
import type { ActionResult, ProcedureView } from '../view/action-result.ts';
import type { ClusterView } from '../view/cluster-view.ts';
import { availableActions, destinationsFor, replicaNodes, type Subject } from './available-actions.ts';
import { Command } from './command.tsx';
import type { DatabaseKnowledge } from './database-knowledge.ts';
import type { LiveCluster, RequestError } from './live-cluster.ts';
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
  | { readonly kind: 'done'; readonly action: OperatorAction; readonly result: ActionResult };

/** The actions on a resource or node. Each is previewed first and runs only after confirmation. */
export function Actions({ subject, view, cluster, knowledge }: ActionsProps) {
  const [step, setStep] = useState<Step>({ kind: 'choosing' });
  const outcome = useRef<HTMLDivElement>(null);
  /** Counts the operator's choices, so that a late answer cannot bring back a preview that was abandoned. */
  const turn = useRef(0);
  const abandonFor = (next: Step) => {
    turn.current += 1;
    setStep(next);
  };
  const submit = async (kind: 'forecast' | 'action', action: OperatorAction) => {
    const isForecast = kind === 'forecast';
    abandonFor(isForecast ? { kind: 'forecasting', action } : { kind: 'doing', action, progress: [] });
    const own = turn.current;
    const finished = isForecast ? 'forecast' : 'done';
    let next: Step;
    try {
      // A procedure only starts here. Its progress and its result are read with the database.
      if (!isForecast && isProcedure(action)) return void (await cluster.post('procedure', action));
      next = { kind: finished, action, result: await cluster.post(kind, action) };
    } catch (error) {
      const { message, code } = error as RequestError;
      const doubt = isForecast || code ? [] : ['The outcome is unknown: the command may still be running.'];
      next = { kind: finished, action, result: { ok: false, lines: [], complaints: [message, ...doubt] } };
    }
    if (!isForecast || own === turn.current) setStep(next);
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
  // A preview holds only for the placement that it was computed from.
  useEffect(() => {
    const isPreviewed = step.kind === 'forecasting' || step.kind === 'forecast';
    if (isPreviewed && !isConfirming) void submit('forecast', step.action);
  }, [placementOf(view)]);
  const { isReadOnly, freshness } = cluster.state;
  const [database] = knowledge.kind === 'known' ? knowledge.databases : [];
  const { procedure, isHeld } = database ?? {};
  useEffect(() => {
    // The server's report takes over from the request, and a preview from before the procedure is void.
    if (isRunning(step) || (procedure && !procedure.result)) abandonFor({ kind: 'choosing' });
  }, [procedure?.startedAtMs]);
  const shown = withProcedure(step, procedure);
  // Without a current status nothing is offered, except that the survivor of a pair can end its loss of quorum.
  const isAllowed = (action: OperatorAction) =>
    !isRunning(shown) &&
    !(isHeld && isProcedure(action)) &&
    (freshness === 'live' || (freshness === 'minority' && action.kind === 'confirm'));
  const run = (action: OperatorAction) => {
    // The button that has the focus is about to go.
    outcome.current?.focus();
    void submit('action', action);
  };
  return (
    <>
      {!isReadOnly && (
        <Choices
          subject={subject}
          view={view}
          knowledge={knowledge}
          isAllowed={isAllowed}
          step={shown}
          onChoose={choose}
        />
      )}
      {isConfirming && (
        <PowerOffForm
          name={subject.name}
          onEdit={() => choose(step.action)}
          onPreview={(action) => void submit('forecast', action)}
        />
      )}
      <div aria-live="polite" tabIndex={-1} ref={outcome}>
        {shown.kind === 'choosing' ? (
          <p class="quiet">
            {isReadOnly
              ? 'Your role is read-only.'
              : 'Each action shows a preview first. Nothing changes until you confirm it.'}
          </p>
        ) : (
          <Outcome step={shown} view={view} isAllowed={isAllowed} onDo={run} />
        )}
      </div>
    </>
  );
}

function placementOf({ members, resources }: ClusterView): string {
  return JSON.stringify([
    members.map(({ name, state, standby, maintenance }) => [name, state, standby, maintenance]),
    resources.map(({ id, copies }) => [id, copies]),
  ]);
}

function isRunning(step: Step): boolean {
  return step.kind === 'doing' && isProcedure(step.action);
}

/** The step to show. A procedure is the server's, so it is also shown after a reload and to other users. */
function withProcedure(step: Step, procedure: ProcedureView | undefined): Step {
  if (!procedure || (procedure.result && step.kind !== 'choosing')) return step;
  const { action, lines, result } = procedure;
  return result ? { kind: 'done', action, result } : { kind: 'doing', action, progress: lines };
}

interface ChoicesProps extends Pick<ActionsProps, 'subject' | 'view' | 'knowledge'> {
  readonly isAllowed: (action: OperatorAction) => boolean;
  readonly step: Step;
  readonly onChoose: (action: OperatorAction) => void;
}

function Choices({ subject, view, knowledge, isAllowed, step, onChoose }: ChoicesProps) {
  const chosen = 'action' in step ? step.action.kind : undefined;
  const [targets, setTargets] = useState<Readonly<Record<string, string>>>({});
  const buttonFor = (action: OperatorAction) => (
    <button
      type="button"
      key={action.kind}
      class={isDisruptive(action, view.members) ? 'hard' : undefined}
      disabled={!isAllowed(action)}
      aria-pressed={chosen === action.kind}
      onClick={() => onChoose(action)}
    >
      {actionLabel(action)}
    </button>
  );
  const withTarget = (action: OperatorAction, nodes: readonly string[], anyText: string) => {
    // After a switchover, the node that was selected is no longer among the choices.
    const to = nodes.find((name) => name === targets[action.kind]);
    const toNode = (name: string | undefined) => ({ ...action, ...(name && { to: name }) });
    const select = (name: string) => {
      setTargets({ ...targets, [action.kind]: name });
      if (chosen === action.kind && step.kind.startsWith('forecast')) onChoose(toNode(name));
    };
    return (
      <span key={action.kind} class="joined">
        {buttonFor(toNode(to))}
        <select
          aria-label={`${actionLabel(action)} to`}
          value={to ?? ''}
          disabled={!isAllowed(action)}
          onChange={({ currentTarget }) => select(currentTarget.value)}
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
    <fieldset class="choices" aria-label="Actions">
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

interface OutcomeProps extends Pick<ChoicesProps, 'view' | 'isAllowed'> {
  readonly step: Exclude<Step, { kind: 'choosing' }>;
  readonly onDo: (action: OperatorAction) => void;
}

function Outcome({ step, view, isAllowed, onDo }: OutcomeProps) {
  if (step.kind === 'asking') return null;
  const { action } = step;
  const command = <Command text={commandText(actionArguments(action))} />;
  if (step.kind === 'forecasting') return <p class="busy">Computing the preview …</p>;
  if (step.kind === 'doing')
    return (
      <div class="outcome">
        <h3>{actionLabel(action)} in progress …</h3>
        <Lines lines={step.progress} />
        {command}
      </div>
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
            : 'The action did not complete'}
      </h3>
      {/* The dry run compares with a plan in which the fencing succeeds, and so predicts no effect. */}
      {ok && isForecast && action.kind === 'confirm' ? (
        <p>{action.name} will count as fenced, and its resources can start on the other nodes.</p>
      ) : (
        <Lines lines={lines} />
      )}
      {complaints.map((line) => (
        <p key={line} class={ok ? 'caution' : ''}>
          {plainText(line.replace(/^(warning|error): /, ''))}
        </p>
      ))}
      {command}
      {ok && isForecast && (
        <button
          type="button"
          class={isDisruptive(action, view.members) ? 'go hard' : 'go'}
          disabled={!isAllowed(action)}
          onClick={() => onDo(action)}
        >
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
