import { HoldfastError } from '@holdfast/model';

/** Runs an operation that depends on a local setting. @throws HoldfastError SETTING_UNUSABLE on a system error */
export function useSetting<T>(setting: string, value: string, use: () => T): T {
  try {
    return use();
  } catch (error) {
    throw unusable(setting, value, error);
  }
}

/** Converts a system error to SETTING_UNUSABLE, naming the setting. Other errors are returned unchanged. */
export function unusable(setting: string, value: string, error: unknown): unknown {
  const { code, message } = error as NodeJS.ErrnoException;
  return typeof code === 'string' && !(error instanceof HoldfastError)
    ? new HoldfastError('SETTING_UNUSABLE', { setting, value, problem: message })
    : error;
}
