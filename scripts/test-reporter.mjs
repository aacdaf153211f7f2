// A reporter for vitest that writes each file's result to descriptor 3 as soon as the file has ended.
import { writeFileSync } from 'node:fs';

/**
 * @typedef {import('./test-results.mjs').FileResult} FileResult
 * @typedef {import('vitest/node').TestModule} TestModule
 */

// biome-ignore lint/style/noDefaultExport: vitest loads a reporter from the default export.
export default class FileReporter {
  /** @type {Map<string, FileResult>} */
  #ended = new Map();
  /** @type {() => readonly unknown[]} */
  #unhandledErrors = () => [];
  #isCancelled = false;

  /** @param {import('vitest/node').Vitest} vitest */
  onInit(vitest) {
    this.#unhandledErrors = () => vitest.state.getUnhandledErrors();
    // After a cancellation, vitest reports the remaining tests as skipped.
    vitest.onCancel(() => {
      this.#isCancelled = true;
    });
  }

  /** @param {TestModule} module */
  onTestModuleEnd(module) {
    if (this.#isCancelled) return;
    const { duration, collectDuration, setupDuration } = module.diagnostic();
    const errors = [module, ...module.children.allSuites()].flatMap((each) => each.errors());
    const result = {
      name: module.moduleId,
      status: ['passed', 'skipped'].includes(module.state()) ? 'passed' : 'failed',
      message: errors[0]?.message ?? '',
      durationMs: Math.round(duration + collectDuration + setupDuration),
      assertionResults: [...module.children.allTests()].map((test) => ({
        fullName: test.fullName,
        status: test.result().state,
        tags: test.tags,
        failureMessages: test.result().errors?.map(({ message }) => message) ?? [],
      })),
    };
    this.#report(this.#withErrors(result));
    this.onTestRunEnd();
  }

  /** Reports a file again if an error has arrived after its end. */
  onTestRunEnd() {
    for (const result of this.#ended.values()) {
      const corrected = this.#withErrors(result);
      if (corrected !== result) this.#report(corrected);
    }
  }

  /**
   * Fails a file for an error outside its tests. An error of unknown origin fails every file.
   * @param {FileResult} result
   */
  #withErrors(result) {
    const errors = /** @type {{ message?: string, VITEST_TEST_PATH?: string }[]} */ (this.#unhandledErrors());
    const error = errors.find((each) => (each?.VITEST_TEST_PATH ?? result.name) === result.name);
    if (error === undefined || result.status === 'failed') return result;
    return { ...result, status: 'failed', message: `an error outside the tests: ${error?.message}` };
  }

  /** @param {FileResult} result */
  #report(result) {
    this.#ended.set(result.name, result);
    writeFileSync(3, `${JSON.stringify(result)}\n`);
  }
}
