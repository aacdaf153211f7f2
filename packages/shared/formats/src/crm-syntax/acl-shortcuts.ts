/** XPath expansions of an ACL shortcut with zero, one and two arguments. `R` and `A` are the placeholders. */
type Forms = readonly [none: string | undefined, one: string | undefined, two?: string];

const SHORTCUTS: ReadonlyMap<string, Forms> = new Map<string, Forms>([
  [
    'meta',
    [
      undefined,
      `//primitive[@id='R']/meta_attributes`,
      `//primitive[@id='R']/meta_attributes/nvpair[@name='A']`,
    ],
  ],
  [
    'params',
    [
      undefined,
      `//primitive[@id='R']/instance_attributes`,
      `//primitive[@id='R']/instance_attributes/nvpair[@name='A']`,
    ],
  ],
  ['utilization', [undefined, `//primitive[@id='R']/utilization`]],
  ['location', [undefined, `//rsc_location[@id='cli-prefer-R' and @rsc='R']`]],
  ['property', ['//crm_config/cluster_property_set', `//crm_config/cluster_property_set/nvpair[@name='R']`]],
  ['nodeattr', ['//nodes/node/instance_attributes', `//nodes/node/instance_attributes/nvpair[@name='R']`]],
  ['nodeutil', ['//nodes/node/utilization', `//nodes/node[@uname='R']/utilization`]],
  ['node', ['//nodes/node', `//nodes/node[@uname='R']`]],
  ['status', ['/cib/status', undefined]],
  ['cib', ['/cib', undefined]],
]);

/** Expands an ACL shortcut such as `meta:web:target-role` to an XPath. Returns undefined if it is invalid. */
export function shortcutToXpath(name: string, argument: string): string | undefined {
  const forms = SHORTCUTS.get(name);
  const [first = '', second] = argument.split(':');
  const form = forms?.[second !== undefined ? 2 : first === '' ? 0 : 1];
  if (form === undefined || /["']/.test(argument)) return undefined;
  return form.replace(/\b[RA](?=')/g, (each) => (each === 'R' ? first : (second ?? '')));
}

/** Returns the ACL shortcut for an XPath with either kind of quotes, or undefined if there is none. */
export function xpathToShortcut(written: string): string | undefined {
  // Ids are unique, so the element name of the resource does not matter.
  const xpath = written.replaceAll('"', "'").replace(/^\/\/[\w*]+(?=\[@id='[^']*'\]\/)/, '//primitive');
  for (const [name, forms] of SHORTCUTS)
    for (const form of forms) {
      const argument = form === undefined ? undefined : argumentsOf(form, xpath);
      if (argument !== undefined) return argument === '' ? name : `${name}:${argument}`;
    }
  return undefined;
}

function argumentsOf(form: string, xpath: string): string | undefined {
  const escaped = form.replace(/[[\]*().]/g, '\\$&');
  // If an argument occurs twice, a back-reference requires both occurrences to be equal.
  const [first = '', ...others] = escaped.split(/\bR(?=')/);
  const pattern = [first, ...others.map((each, at) => (at === 0 ? `([^':]+)${each}` : `\\1${each}`))].join(
    '',
  );
  const found = new RegExp(`^${pattern.replace(/\bA(?=')/, "([^':]+)")}$`).exec(xpath);
  return found?.slice(1).join(':');
}
