import { useEffect, useRef } from 'preact/hooks';
import type { EditPreview, MergedEdit } from '../view/configuration-edit.ts';
import type { LiveCluster } from './live-cluster.ts';
import { useShortened } from './shortened.tsx';
import { useEdit } from './use-edit.ts';

export interface ConfigurationEditorProps {
  readonly cluster: LiveCluster;
  /** The editor stays mounted while it is hidden, so that a look at the overview does not discard an edit. */
  readonly isShown: boolean;
}

/** Edits the configuration as text. A change can be applied only from its preview. */
export function ConfigurationEditor({ cluster, isShown }: ConfigurationEditorProps) {
  const { text, isEdited, step, merged, type, load, preview, apply } = useEdit(cluster, isShown);
  const { isReadOnly } = cluster.state;
  const isBusy = step.kind === 'busy';
  const review = useRef<HTMLDivElement>(null);
  // The button that has the focus is about to be disabled or removed. On a phone this also scrolls to the result.
  const withFocus = (work: () => void) => {
    review.current?.focus();
    work();
  };
  return (
    <section class="editor" aria-label="Configuration" hidden={!isShown}>
      <div class="card source">
        <div class="toolbar">
          {!isReadOnly && (
            <button
              type="button"
              class="go"
              disabled={!isEdited || isBusy}
              onClick={() => withFocus(preview)}
            >
              Preview changes
            </button>
          )}
          <button type="button" disabled={isBusy} onClick={load}>
            {isEdited ? 'Discard and reload' : 'Reload'}
          </button>
        </div>
        <NumberedText
          text={text ?? ''}
          isLocked={isReadOnly || isBusy || text === undefined}
          errorLine={step.kind === 'failed' ? step.error.line : undefined}
          onInput={type}
        />
      </div>
      <div class="card review" aria-live="polite" tabIndex={-1} ref={review}>
        {isReadOnly && <p class="quiet">Your role is read-only.</p>}
        {merged && <OtherChanges {...merged} />}
        {step.kind === 'editing' && !isReadOnly && (
          <>
            <h2>Preview</h2>
            <p class="quiet">
              Edit the text, then preview it to see the diff and the transition. Nothing changes until you
              apply it.
            </p>
            <p class="quiet">
              Objects that you remove are deleted. A placeholder such as <code>******1</code> keeps its
              secret.
            </p>
          </>
        )}
        {step.kind === 'busy' && <p class="quiet">{step.message} …</p>}
        {step.kind === 'applied' && <h2>The change was applied.</h2>}
        {step.kind === 'failed' && (
          <p role="alert" class="refused">
            {step.error.message}
          </p>
        )}
        {step.kind === 'previewed' && (
          <Review preview={step.preview} onApply={(each) => withFocus(() => apply(each))} />
        )}
      </div>
    </section>
  );
}

function OtherChanges({ difference, overlaps }: MergedEdit) {
  return (
    <>
      <div role="alert">
        <h2>Someone else has changed the configuration</h2>
      </div>
      {difference.length > 0 && <Difference lines={difference} />}
      <p>Nothing was applied. Your text now has both their changes and yours.</p>
      {overlaps.length > 0 && <p class="caution">Your version replaces theirs in: {overlaps.join(', ')}.</p>}
    </>
  );
}

function Difference({ lines }: { readonly lines: readonly string[] }) {
  return (
    <pre class="diff">
      {lines.map((line, at) => {
        const Line = line.startsWith('+') ? 'ins' : line.startsWith('-') ? 'del' : 'span';
        return <Line key={at}>{line}</Line>;
      })}
    </pre>
  );
}

interface NumberedTextProps {
  readonly text: string;
  readonly isLocked: boolean;
  readonly errorLine: number | undefined;
  readonly onInput: (text: string) => void;
}

function NumberedText({ text, isLocked, errorLine, onInput }: NumberedTextProps) {
  const gutter = useRef<HTMLPreElement>(null);
  const area = useRef<HTMLTextAreaElement>(null);
  const lines = text.split('\n');
  const numbers = lines.map((_, at) => `${at + 1}\n`);
  useEffect(() => {
    const field = area.current;
    if (errorLine === undefined || !field) return;
    const start = lines.slice(0, errorLine - 1).reduce((sum, line) => sum + line.length + 1, 0);
    field.focus();
    field.setSelectionRange(start, start);
    field.scrollTo(
      0,
      errorLine * Number.parseFloat(getComputedStyle(field).lineHeight) - field.clientHeight / 2,
    );
  }, [errorLine]);
  const marked = errorLine ?? lines.length + 1;
  return (
    <div class="numbered">
      <pre ref={gutter} aria-hidden="true">
        {numbers.slice(0, marked - 1).join('')}
        <mark>{numbers[marked - 1]}</mark>
        {numbers.slice(marked).join('')}
      </pre>
      <textarea
        ref={area}
        aria-label="Configuration text"
        wrap="off"
        spellcheck={false}
        autocapitalize="off"
        readOnly={isLocked}
        value={text}
        onInput={({ currentTarget }) => onInput(currentTarget.value)}
        onScroll={({ currentTarget }) => gutter.current?.scrollTo(0, currentTarget.scrollTop)}
      />
    </div>
  );
}

function Review({
  preview,
  onApply,
}: {
  readonly preview: EditPreview;
  readonly onApply: (preview: EditPreview) => void;
}) {
  const { changed, difference, steps, warnings, isDisruptive } = preview;
  const [shown, more] = useShortened(steps ?? [], 12);
  const cautions = warnings.map((line) => (
    <p key={line} class="caution">
      {line}
    </p>
  ));
  if (!changed)
    return (
      <>
        <h2>The text changes nothing.</h2>
        {cautions}
      </>
    );
  return (
    <>
      <h2>Your changes</h2>
      {difference.length === 0 ? (
        <p class="quiet">Only the order or the internal IDs of objects change.</p>
      ) : (
        <Difference lines={difference} />
      )}
      <h2>Transition</h2>
      {steps === null && <p class="caution">The effects of this change cannot be predicted.</p>}
      {steps?.length === 0 && <p>No resources stop, start or move.</p>}
      {shown.length > 0 && (
        <ul class="steps">
          {shown.map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
      )}
      {more}
      {cautions}
      <button type="button" class={isDisruptive ? 'go hard' : 'go'} onClick={() => onApply(preview)}>
        Apply this change
      </button>
    </>
  );
}
