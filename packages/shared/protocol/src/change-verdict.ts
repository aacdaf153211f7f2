/** One consequence of a change. */
export interface PreviewStep {
  readonly kind:
    | 'fence'
    | 'stop'
    | 'demote'
    | 'move'
    | 'migrate'
    | 'restart'
    | 'reload'
    | 'promote'
    | 'start'
    | 'no-place';
  /** The resource, or the node for `fence`. */
  readonly subject: string;
  readonly from?: string;
  readonly to?: string;
  /** Why the step happens, or why the resource cannot run anywhere. */
  readonly reason?: string;
  /** Whether the step is disruptive: a resource is down for longer than a restart, or a node is fenced. */
  readonly hurts: boolean;
}

/** All consequences of a change, with the disruptive ones first. */
export interface TransitionPreview {
  readonly steps: readonly PreviewStep[];
}

/** What the check of a change has found, apart from the errors that refuse it. */
export interface ChangeVerdict {
  /** The warnings that the change introduces. */
  readonly warnings?: readonly string[];
  /** Describes the running resources, the last fence device and the last alert that the change deletes. */
  readonly deletes?: string;
  /** The effects that a dry run predicts. Absent if they cannot be predicted, or the user may not see them. */
  readonly plan?: TransitionPreview;
  /** The nodes whose missing reports have prevented a prediction. */
  readonly unreported?: readonly string[];
}
