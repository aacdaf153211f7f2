import { join } from 'node:path';
import { EventSource, History } from '@holdfast/history';
import { CrmCluster, type InMemoryHost, overJson, type TimelessInput } from '@holdfast/in-memory-cluster';
import { HoldfastError } from '@holdfast/model';
import { type ApiRequest, type ApiResponse, type DaemonView, errorResponse } from '@holdfast/protocol';
import { expect } from 'vitest';
import { checkXmlCharacters } from '../../../packages/programs/daemon/src/control/xml-characters.ts';
import { createDaemonView } from '../../../packages/programs/daemon/src/lifecycle/daemon-view.ts';
import { createDaemonLogger } from '../../../packages/programs/daemon/src/logging/pino-logger.ts';

/** An in-memory cluster whose agents print a given text, with the real log and history of its first node. */
export class TextCluster extends CrmCluster {
  /** What every resource agent and fence agent prints. */
  agentText = '';
  readonly logFile: string;
  readonly logger: ReturnType<typeof createDaemonLogger>;
  readonly history: History;

  constructor(configuration: string, folder: string) {
    super(configuration);
    this.logFile = join(folder, 'log');
    const logger = createDaemonLogger({ level: 'info', file: this.logFile, base: {}, notifyStatus: String });
    this.logger = logger;
    const source = new EventSource({ onError: (error) => expect.fail(String(error)), wallMs: Date.now });
    const unused = () => Promise.reject(new Error('no other node has a history'));
    const peers = { voters: () => ['n1'], members: () => ['n1'], status: unused, request: unused };
    this.history = new History({ folder, self: 'n1', source, logger, facts: unused, peers });
    const node = this.host('n1').node!;
    const step = node.step.bind(node);
    node.step = (input) => {
      const outputs = step(input);
      for (const output of outputs) {
        if (output.kind === 'configured') this.history.configured(output.change);
        if (output.kind !== 'log') continue;
        logger.log(output.record);
        source.onRecord(output.record);
      }
      return outputs;
    };
  }

  override feed(host: InMemoryHost, input: TimelessInput): void {
    const text = this.agentText;
    if (text && input.kind === 'agentResult')
      super.feed(host, { ...input, result: { ...input.result, exitReason: text, errorOutput: text } });
    else if (text && input.kind === 'fenceResult')
      super.feed(host, { ...input, result: { ...input.result, reason: text, output: text } });
    else super.feed(host, input);
  }

  /** Sends a request as the control API does. */
  ask(request: ApiRequest, node = 'n1'): ApiResponse {
    try {
      checkXmlCharacters(request);
    } catch (error) {
      if (error instanceof HoldfastError) return errorResponse(error);
      throw error;
    }
    const id = this.request(node, overJson(request));
    this.run(20_000, () => this.answers.has(id));
    return this.answers.get(id)!;
  }

  /** Returns the view from which a node serves Pacemaker's tools and the metrics. */
  viewOf(name: string): DaemonView {
    return createDaemonView({
      first: { name, clusterName: 'small' },
      core: this.host(name).node,
      request: async (request: ApiRequest) => this.ask(request, name),
    } as never);
  }
}
