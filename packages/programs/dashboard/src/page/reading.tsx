import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Readings } from '../view/routes.ts';
import type { Reading } from './data-freshness.ts';
import { type LiveCluster, pause } from './live-cluster.ts';
import { clockText } from './time.tsx';

/** The shortest pause between two reads, because the cluster changes many times during a transition. */
const PAUSE_MS = 1_500;
const RETRY_MS = 4_000;
/** While a read takes longer than this, the previous response no longer counts as current. */
const SLOW_MS = 10_000;

/**
 * Hook that keeps a response current: it reads again after every change in the cluster, and after a failure. All panels
 * load their data through it.
 * @param name the subject, which must not change while the component is mounted; undefined to read nothing
 * @param refreshMs how often to read what changes without notice
 */
export function useReading<Path extends keyof Readings>(
  cluster: LiveCluster,
  path: Path,
  name: string | undefined,
  refreshMs = 30_000,
): Reading<Readings[Path]> {
  const [reading, setReading] = useState<Reading<Readings[Path]>>({});
  useEffect(() => {
    let isWanted = name !== undefined;
    const report = (problem: string) => setReading((last) => ({ ...last, problem }));
    const follow = async () => {
      while (isWanted) {
        const { revision } = cluster;
        const atMs = Date.now();
        const slow = setTimeout(report, SLOW_MS, 'The node is slow to respond.');
        let dueMs = atMs + refreshMs;
        try {
          setReading({ last: { value: await cluster.post(path, { name }), atMs } });
        } catch (error) {
          report((error as Error).message);
          dueMs = Date.now() + RETRY_MS;
        }
        clearTimeout(slow);
        do await pause(PAUSE_MS);
        while (isWanted && cluster.revision === revision && Date.now() < dueMs);
      }
    };
    void follow();
    return () => {
      isWanted = false;
    };
  }, [name]);
  return reading;
}

interface LoadedProps<Value> {
  readonly reading: Reading<Value>;
  readonly children: (value: Value) => ComponentChildren;
}

/** Shows the last response, with its time if it is not current, or else why there is none. */
export function Loaded<Value>({ reading: { last, problem }, children }: LoadedProps<Value>) {
  return (
    <>
      {problem !== undefined && (
        <p class="caution">
          {last ? `As of ${clockText(last.atMs)}` : 'Unavailable'}. {problem}
        </p>
      )}
      {last ? children(last.value) : problem === undefined && <p class="quiet">Loading …</p>}
    </>
  );
}
