import { AlertSender } from '@holdfast/alerts';
import { resolveSecrets } from '@holdfast/executor';
import { redactOutput, secretValuesOf } from '@holdfast/model';

type Delivery = Parameters<AlertSender['deliver']>;

/** The name under which the recipient is resolved. It cannot be the name of an attribute that an agent receives. */
const RECIPIENT = 'the recipient';

/** An alert sender that resolves references to secrets for each delivery, and keeps secrets out of its errors. */
export class ResolvingAlertSender extends AlertSender {
  readonly #node: string;

  constructor(options: ConstructorParameters<typeof AlertSender>[0]) {
    super(options);
    this.#node = options.seen.self;
  }

  override async deliver(...[target, events, attempt]: Delivery): Promise<string | undefined> {
    const given = {
      ...target.attributes,
      ...(target.recipient === undefined ? {} : { [RECIPIENT]: target.recipient }),
    };
    const options = { node: this.#node, timeoutMs: target.timeoutMs };
    const { parameters, secrets, problem } = await resolveSecrets(given, options);
    if (problem !== undefined) return problem;
    const { [RECIPIENT]: recipient, ...attributes } = parameters;
    const failure = await super.deliver({ ...target, recipient, attributes }, events, attempt);
    if (failure === undefined) return undefined;
    const children = Object.entries(parameters).map(([name, value]) => ({
      name: name === RECIPIENT ? 'recipient' : name,
      value,
    }));
    return redactOutput(failure, [...secrets.values(), ...secretValuesOf({ name: 'alert', children })]);
  }
}
