/**
 * The highest feature level that this version supports (S14). A cluster runs at the level committed in its log, which
 * is the highest that all nodes support. Messages, fields and log commands of a higher level are not produced until
 * that level is committed.
 *
 * | level | what it adds |
 * |---|---|
 * | 1 | the store, log and messages of format 1 |
 * | 2 to 11 | what `docs/internals/formats.md` lists under that level |
 */
export const FEATURE_LEVEL = 11;
