import type { Configuration } from '@holdfast/model';
import type { SimulateEventsOptions } from '@holdfast/what-if';

/** A configuration that has not been committed. */
export interface ProposedChange {
  /** The configuration that was edited. If it is absent, `after` replaces everything except the runtime records. */
  readonly before?: Configuration;
  readonly after: Configuration;
}

/** The parameters of one simulator run. */
export interface SimulationRequest extends SimulateEventsOptions {
  readonly input:
    | {
        readonly kind: 'file';
        readonly path: string;
        /** Whether to merge the file into the live cluster: always, or if a daemon responds. @default never */
        readonly merge?: 'always' | 'if-possible';
      }
    | { readonly kind: 'live' }
    | ({ readonly kind: 'change' } & ProposedChange)
    /** The recorded input of a past transition. */
    | { readonly kind: 'kept'; readonly transition: string };
  /** Whether to also draw actions that are not part of the transition graph. @default false */
  readonly allActions?: boolean;
  readonly save: {
    readonly dot?: string | undefined;
    readonly svg?: string | undefined;
    readonly graph?: string | undefined;
    /** Path for the CIB after the events are injected. */
    readonly input?: string | undefined;
    /** Path for the CIB after the transition is simulated. */
    readonly output?: string | undefined;
  };
}
