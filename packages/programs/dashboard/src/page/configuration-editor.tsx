import { useEffect, useRef, useState } from 'preact/hooks';
import type { EditPreview, OpenedConfiguration } from '../view/configuration-edit.ts';
import type { LiveCluster, RequestError } from './live-cluster.ts';
import { useShortened } from './shortened.tsx';

type Step =
  | { readonly kind: 'editing' | 'applied' }
  | { readonly kind: 'busy'; readonly message: string }
  | { readonly kind: 'previewed'; readonly preview: EditPreview }
  | { readonly kind: 'failed'; readonly error: RequestError };

export interface ConfigurationEditorProps {
  readonly cluster: LiveCluster;
  /** The editor stays mounted while it is hidden, so that a look at the overview does not discard an edit. */
  readonly isShown: boolean;
}

/** Edits the configuration as text. A change can be applied only from its preview. */
export function ConfigurationEditor({ cluster, isShown }: ConfigurationEditorProps) {
  const { opened, text, step, edit, load, preview, apply } = useEdit(cluster);
  const isEdited = opened !== undefined && text !== opened.text;
  const isBusy = step.kind === 'busy';
  useEffect(() => {
    if (isShown && !isEdited && !isBusy) void load();
  }, [isShown]);
  return (
    <section class="editor" aria-label="Configuration" hidden={!isShown}>
      <div class="card source">
        <div class="toolbar">
          <button type="button" class="go" disabled={!isEdited || isBusy} onClick={preview}>
            Preview changes
          </button>
          <button type="button" disabled={isBusy} onClick={load}>
            {isEdited ? 'Discard and reload' : 'Reload'}
          </button>
        </div>
        <NumberedText
          text={text}
          isLocked={isBusy || !opened}
          errorLine={step.kind === 'failed' ? step.error.line : undefined}
          onInput={edit}
        />
      </div>
      <div class="card review" aria-live="polite">
        {step.kind === 'editing' && (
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
          <div role="alert">
            <p class="refused">{step.error.message}</p>
            {step.error.code === 'CONFIG_CONFLICT' && (
              <p>Nothing was applied. Copy your changes, reload the configuration, and make them again.</p>
            )}
          </div>
        )}
        {step.kind === 'previewed' && <Review preview={step.preview} onApply={apply} />}
      </div>
    </section>
  );
}

/** Hook with the state of an edit and the requests that advance it. */
function useEdit(cluster: LiveCluster) {
  const [opened, setOpened] = useState<OpenedConfiguration>();
  const [text, setText] = useState('');
  const [step, setStep] = useState<Step>({ kind: 'editing' });
  const run = async (message: string, work: () => Promise<Step>) => {
    setStep({ kind: 'busy', message });
    setStep(await work().catch((error: RequestError): Step => ({ kind: 'failed', error })));
  };
  const open = async (): Promise<Step> => {
    const next = await cluster.post<OpenedConfiguration>('configuration/open', {});
    setOpened(next);
    setText(next.text);
    return { kind: 'editing' };
  };
  const request = { session: opened?.session, text };
  return {
    opened,
    text,
    step,
    edit: (next: string) => {
      setText(next);
      // An error stays visible while it is being corrected, but a preview is valid only for its own text.
      if (step.kind !== 'failed') setStep({ kind: 'editing' });
    },
    load: () => run('Reading the configuration', open),
    preview: () =>
      run('Computing the preview', async () => ({
        kind: 'previewed',
        preview: await cluster.post<EditPreview>('configuration/preview', request),
      })),
    apply: ({ digest }: EditPreview) =>
      run('Applying the change', async () => {
        await cluster.post('configuration/apply', { ...request, digest });
        // The change is committed even if the configuration cannot be read back.
        await open().catch(() => setOpened(undefined));
        return { kind: 'applied' };
      }),
  };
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
      <h2>Diff</h2>
      {difference.length === 0 ? (
        <p class="quiet">Only the order or the internal IDs of objects change.</p>
      ) : (
        <pre class="diff">
          {difference.map((line, at) => {
            const Line = line.startsWith('+') ? 'ins' : line.startsWith('-') ? 'del' : 'span';
            return <Line key={at}>{line}</Line>;
          })}
        </pre>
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
