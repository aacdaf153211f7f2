import { useEffect, useState } from 'preact/hooks';

/** The view changes several times during a transition. Details are read again only after this pause. */
const SETTLE_MS = 1_500;

/** Hook that returns a response, or a message while there is none. It requests again when `version` changes. */
export function useResponse<T extends object>(request: () => Promise<T>, version: string): T | string {
  const [response, setResponse] = useState<T | string>();
  useEffect(() => {
    let isCurrent = true;
    const read = async () => {
      const next = await request().catch((error: Error) => error.message);
      if (isCurrent) setResponse(next);
    };
    const timer = setTimeout(read, response === undefined ? 0 : SETTLE_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [version]);
  return response ?? 'Loading …';
}
