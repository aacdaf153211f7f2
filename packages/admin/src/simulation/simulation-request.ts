import type { SimulationQuestion } from '@holdfast/simulate';

/** Everything one call of the simulator is asked for. */
export interface SimulationRequest extends SimulationQuestion {
  readonly input:
    | {
        readonly kind: 'file';
        readonly path: string;
        /** Put its statements into the running cluster: in any case, or if a daemon answers. @default no */
        readonly merge?: 'always' | 'if-possible';
      }
    | { readonly kind: 'live' }
    /** As a transition met it. */
    | { readonly kind: 'kept'; readonly transition: string };
  /** Draw what is not part of the graph too. @default false */
  readonly allActions?: boolean;
  readonly save: {
    readonly dot?: string | undefined;
    readonly svg?: string | undefined;
    readonly graph?: string | undefined;
    /** The CIB after the injected events. */
    readonly input?: string | undefined;
    /** The CIB after playback. */
    readonly output?: string | undefined;
  };
}
