/** @holdfast/dlm: lockspace membership and POSIX locks for the kernel's distributed lock manager. See README.md. */

export { DLM_BATCH } from './batch-codec.ts';
export { DlmController, type KernelAction } from './dlm-controller.ts';
export { type DlmSnapshot, ReplicatedDlm } from './replicated-dlm.ts';
