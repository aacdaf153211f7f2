/** The current time of every generated cluster, in epoch seconds (Tuesday, 2023-11-14 22:13:20 UTC). */
export const GENERATED_NOW = 1_700_000_000;
