/** The configuration as it is given to the editor. */
export interface OpenedConfiguration {
  /** Identifies the version on which the edit is based. */
  readonly session: string;
  /** In crm syntax, without secrets and runtime records. */
  readonly text: string;
  /** The user's version of `text`; absent if it has not been edited. */
  readonly draft?: string;
}

/** An edit that has been carried over to the current configuration. */
export interface MergedEdit extends Required<OpenedConfiguration> {
  /** What others have changed since the edit began, in the form of `EditPreview.difference`. */
  readonly difference: readonly string[];
  /** The objects in which both sides have changed the same part. The draft has the user's version of them. */
  readonly overlaps: readonly string[];
}

export interface EditPreview {
  readonly changed: boolean;
  /** Lines that start with `- `, `+ ` or two spaces. */
  readonly difference: readonly string[];
  /** The transition, one sentence for each step; null if the cluster cannot predict it for this user. */
  readonly steps: readonly string[] | null;
  readonly isDisruptive: boolean;
  readonly warnings: readonly string[];
  /** Identifies the text and the transition. Applying requires it. */
  readonly digest: string;
}
