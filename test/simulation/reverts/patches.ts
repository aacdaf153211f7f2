import { registerHooks } from 'node:module';

/** A change to one source file. In `replacement`, the word REVERTED stands for "this fix is reverted now". */
export interface Patch {
  /** Path below `packages/`. */
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly original: string;
  readonly replacement: string;
}

/** Returns a patch that evaluates `reverted` instead of `fixed` while the fix is reverted. */
export function expression(file: string, fixed: string, reverted: string): Patch {
  return { file, original: fixed, replacement: `(REVERTED ? (${reverted}) : (${fixed}))` };
}

const selection: { revertedFix?: string } = globalThis as object;

/** Selects the fix that is reverted from now on. */
export function selectRevertedFix(name: string): void {
  selection.revertedFix = name;
}

/** Returns true once `installPatches` has been called in this process. */
export function hasPatches(): boolean {
  return selection.revertedFix !== undefined;
}

/**
 * Applies patches to the modules that this process imports afterwards. The files stay as they are, and a patch has no
 * effect until its fix is selected. An import fails if the text of one of its patches is not found.
 */
export function installPatches(
  fixes: Readonly<Record<string, { readonly patches: readonly Patch[] }>>,
): void {
  selection.revertedFix ??= '';
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      let source: string | undefined;
      for (const [name, { patches }] of Object.entries(fixes)) {
        for (const { file, original, replacement } of patches) {
          if (!url.endsWith(`/packages/${file}`)) continue;
          const parts = (source ?? String(loaded.source)).split(original);
          if (parts.length !== 2)
            throw new Error(`the revert of ${name} expects "${original}" once in ${file}; update its patch`);
          source = parts.join(replacement.replaceAll('REVERTED', `(globalThis.revertedFix === '${name}')`));
        }
      }
      return source === undefined ? loaded : { ...loaded, source };
    },
  });
}
