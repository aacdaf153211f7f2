/** One vitest run within a tier. */
export interface TestPhase {
  readonly name: string;
  readonly paths: readonly string[];
  readonly exclude?: readonly string[];
  readonly workers: number;
  /** Whether the files run one after another in the same processes, which then load each module only once. */
  readonly sharesProcess?: boolean;
  /** Defaults for environment variables. The caller's environment takes precedence. */
  readonly env?: Readonly<Record<string, string>>;
}
export declare function testTiers(
  seed: number,
): Record<'quick' | 'system' | 'soak' | 'kernel', readonly TestPhase[]>;
export declare function filesOf(phase: TestPhase, files: readonly string[]): string[];
export declare const LONGEST: readonly string[];
