/** Exit codes of commands. They match those of Pacemaker's tools where an equivalent exists. */
export const EXIT = {
  ok: 0,
  error: 1,
  usage: 64,
  data: 65,
  noInput: 66,
  unavailable: 69,
  noPermission: 77,
  configuration: 78,
  notConnected: 102,
  noSuchObject: 105,
  noQuorum: 106,
  unsafe: 107,
  exists: 108,
  timeout: 124,
} as const;

export interface CatalogueEntry {
  /** Error message template; `{name}` is replaced by the error detail of that name. */
  readonly what: string;
  /** Additional detail, or the empty string if there is none. */
  readonly why: string;
  /** Suggested remedy, or the empty string if there is none. */
  readonly action: string;
  readonly exitCode: number;
}
