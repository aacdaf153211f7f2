import { useEffect, useState } from 'preact/hooks';
import type { EditPreview, MergedEdit, OpenedConfiguration } from '../view/configuration-edit.ts';
import type { LiveCluster, RequestError } from './live-cluster.ts';

type Step =
  | { readonly kind: 'editing' | 'applied' }
  | { readonly kind: 'busy'; readonly message: string }
  | { readonly kind: 'previewed'; readonly preview: EditPreview }
  | { readonly kind: 'failed'; readonly error: RequestError };

/** The browser stores only the id of the session. The draft, which can contain secrets, is saved on the server. */
const SESSION_NAME = 'holdfast-edit';
const SAVE_DELAY_MS = 500;
const RETRY_MS = 4_000;

/** Hook with the state of an edit of the configuration, and the requests that advance it. */
export function useEdit(cluster: LiveCluster, isShown: boolean) {
  const [edit, setEdit] = useState(cluster.edit);
  const [step, setStep] = useState<Step>({ kind: 'editing' });
  const [merged, setMerged] = useState<MergedEdit>();
  /** The draft that a reload would restore. */
  const [saved, setSaved] = useState<string>();
  const isEdited = edit?.draft !== edit?.text;
  const request = { session: edit?.session ?? sessionStorage.getItem(SESSION_NAME), text: edit?.draft };
  const change = (next: typeof edit) => {
    cluster.edit = next;
    setEdit(next);
  };
  const adopt = ({ session, text, draft = text }: OpenedConfiguration) => {
    sessionStorage.setItem(SESSION_NAME, session);
    change({ session, text, draft });
    setSaved(draft);
  };
  const open = async (discard: boolean): Promise<Step> => {
    adopt(await cluster.post('configuration/open', { session: request.session, discard }));
    setMerged(undefined);
    return { kind: 'editing' };
  };
  const preview = async (body: typeof request): Promise<Step> => ({
    kind: 'previewed',
    preview: await cluster.post('configuration/preview', body),
  });
  /** After a conflict or an expiry, carries the edit over to the current configuration and previews it there. */
  const recover = async (error: RequestError): Promise<Step> => {
    const isConflict = error.code === 'CONFIG_CONFLICT';
    if (!isConflict && error.code !== 'EDIT_EXPIRED') throw error;
    const next = await cluster.post<MergedEdit>('configuration/merge', edit);
    adopt(next);
    setMerged(isConflict || next.difference.length > 0 ? next : undefined);
    return preview({ session: next.session, text: next.draft });
  };
  const run = async (message: string, work: Promise<Step>) => {
    setStep({ kind: 'busy', message });
    setStep(await work.catch((error: RequestError): Step => ({ kind: 'failed', error })));
  };
  const load = (discard: boolean) => run('Reading the configuration', open(discard));
  const isUnread = !edit && step.kind === 'failed';

  useEffect(() => {
    // After a reload, only the server knows of a draft, which must keep the page from moving to another node.
    const isWanted = isShown || (!edit && request.session !== null);
    if (isWanted && !isEdited && step.kind !== 'busy') void load(false);
  }, [isShown]);
  useEffect(() => {
    const timer = isShown && isUnread ? setTimeout(load, RETRY_MS, false) : undefined;
    return () => clearTimeout(timer);
  }, [isShown, step]);
  useEffect(() => {
    if (!edit || edit.draft === saved) return;
    const save = () =>
      cluster.post('configuration/draft', request).then(
        () => setSaved(request.text),
        // The draft stays unsaved, so the browser asks before it is lost.
        () => undefined,
      );
    const timer = setTimeout(save, SAVE_DELAY_MS);
    return () => clearTimeout(timer);
  }, [edit, saved]);
  // A server that does not respond may have lost the saved draft.
  const isAtRisk = isEdited && (request.text !== saved || cluster.state.freshness !== 'live');
  useEffect(() => {
    const ask = (event: Event) => isAtRisk && event.preventDefault();
    addEventListener('beforeunload', ask);
    return () => removeEventListener('beforeunload', ask);
  }, [isAtRisk]);

  return {
    text: edit?.draft,
    isEdited,
    step,
    merged,
    type: (draft: string) => {
      change(edit && { ...edit, draft });
      // An error stays visible while it is being corrected, but a preview is valid only for its own text.
      if (step.kind !== 'failed') setStep({ kind: 'editing' });
    },
    load: () => load(true),
    preview: () => run('Computing the preview', preview(request).catch(recover)),
    apply: ({ digest }: EditPreview) =>
      run(
        'Applying the change',
        cluster.post('configuration/apply', { ...request, digest }).then(async (): Promise<Step> => {
          // The change is committed even if the configuration cannot be read back.
          await open(true).catch(() => change(undefined));
          return { kind: 'applied' };
        }, recover),
      ),
  };
}
