import { writeSync } from 'node:fs';
import type { HostedAnswer, HostedQuestion } from '@holdfast/model';
import type { Agent } from './define-agent.ts';
import { executeAction } from './execute-action.ts';
import { EXIT_CODE } from './exit-code.ts';
import type { Parameters } from './parameter.ts';
import { reasonLine } from './run-agent.ts';

const ANSWERS = 3;

/**
 * Serves requests for all resources of an agent until stdin closes. No error handling is needed here: if a request
 * hangs or crashes this process, the daemon retries it in a separate process.
 */
export async function hostAgent<P extends Parameters>(agent: Agent<P>): Promise<never> {
  // Loaded lazily so that one-shot actions start faster.
  const { createInterface } = process.getBuiltinModule('node:readline');
  const questions = createInterface({ input: process.stdin });
  questions.on('line', (line) => void answer(agent, JSON.parse(line) as HostedQuestion));
  tell({ id: 0, code: EXIT_CODE.ok, errorOutput: '' });
  await new Promise((resolve) => questions.once('close', resolve));
  process.exit(0);
}

async function answer<P extends Parameters>(agent: Agent<P>, question: HostedQuestion): Promise<void> {
  const { id, action } = question;
  const environment = { ...process.env, ...question.environment };
  let errorOutput = '';
  const log = (level: string, message: string) => {
    errorOutput += `${level}: ${message}\n`;
  };
  const result = await executeAction(agent, { action, environment, log });
  errorOutput += reasonLine(result, environment);
  tell({ id, code: result.code, errorOutput });
}

function tell(answer: HostedAnswer): void {
  writeSync(ANSWERS, `${JSON.stringify(answer)}\n`);
}
