/** The configuration as it is given to the editor. */
export interface OpenedConfiguration {
  /** Identifies the version on which the edit is based. */
  readonly session: string;
  /** In crm syntax, without secrets and runtime records. */
  readonly text: string;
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
