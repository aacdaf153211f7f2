/**
 * An intentional difference from crmsh, pcs or Pacemaker's tools. The tables at the end of the crm-syntax and
 * pcs-commands READMEs give the reasons.
 */
interface IntentionalDifference {
  readonly line: RegExp;
  /** A pattern for the description of the difference. */
  readonly difference: RegExp;
}

const INTENTIONAL_DIFFERENCES: readonly IntentionalDifference[] = [
  // Holdfast updates the tags that refer to a renamed resource.
  { line: /^(configure )?rename [ac] /, difference: /obj_ref id="new/ },
  { line: /^rename /, difference: /there: <primitive [^>]*template=/ },
  // Holdfast refuses a tag that refers to a nonexistent resource.
  { line: /^(configure )?tag /, difference: /refers to resource \S+, which does not exist/ },
  // Holdfast accepts any spelling of a boolean.
  { line: /^resource maintenance \S+ no$/, difference: /Expected <resource> \[on\|off/ },
  // crmsh sets the utilization of a cloned primitive on the clone, which cannot have any.
  { line: /^resource utilization /, difference: /Invalid configuration/ },
  // Holdfast refuses invalid values that crmsh stores and Pacemaker ignores.
  {
    line: /^resource (meta|utilization) /,
    difference: /invalid configuration: .* is not (a score|an integer|one of)/,
  },
  // Holdfast treats an unknown object type as a typo.
  { line: /^show /, difference: /unknown object type/ },
  { line: /^show .*type:user/, difference: /acl_target/ },
  // Holdfast does not distinguish `ms` from a clone with `promotable=true`.
  { line: /^show\b/, difference: /there: .*^ms \S+/ms },
  { line: /^show .*type:(ms|clone)/, difference: /promotable/ },
  // Like newer crmsh versions, Holdfast omits the default comparison type.
  { line: /^show /, difference: /there: .*string:(eq|ne) /s },
  // Like Pacemaker, Holdfast accepts more date spec fields than crmsh, and ranges without an end.
  { line: /date spec seconds=/, difference: /near <seconds=1>/ },
  { line: /date in start=\S+ (?!end=|\w+=\d)/, difference: /Expected at least 2 name-value pairs/ },
  // Holdfast reports an invalid value either when it is entered or when it is committed.
  {
    line: /^commit/,
    difference: /invalid configuration: .* is not (a score|an integer|one of)/,
  },
  // Holdfast refuses a promotable clone of an agent that has no promote action.
  { line: /^(verify|configure )/, difference: /cannot be promoted/ },
  // crmsh keeps uppercase operators, which no CIB schema allows.
  { line: /./, difference: /there: .* operation="[A-Z]+"/ },
  // For `nodeutil:`, crmsh selects `utilization` by a `uname` attribute that the element does not have.
  { line: /^\s*role .*nodeutil:/i, difference: /there: .*\/utilization\[@uname=/ },
  // Holdfast allows the attributes of an operation after its parameters.
  { line: / op /, difference: /Attribute order error/ },
  // Holdfast allows `load` without a method.
  { line: /^load \S+$/, difference: /Expected 2 arguments/ },
  // crmsh fails on tags because it deletes their members first.
  { line: /^(load|erase)\b/, difference: /^there: ERROR: object \S+ does not exist$/m },
  // Holdfast keeps all attributes of a node in one set.
  {
    line: /^node (ready|maintenance|attribute) /,
    difference: /there: <node .*<\/><\/><instance_attributes>/,
  },
  // Like newer crmsh versions, Holdfast removes `is-managed=true` when it sets maintenance.
  { line: /^resource maintenance /, difference: /there: .*name="is-managed" value="true"/ },
  // crmsh puts options into a set of another kind that has the same ID. Holdfast refuses the duplicate ID.
  { line: /^(property|rsc_defaults|op_defaults) /, difference: /object set\d+ already exists/ },
  // Holdfast updates a default in the set that already contains it. crmsh adds a second set.
  {
    line: /^\s*(rsc|op)_defaults (?!set|\$id|rule)/i,
    difference: /there: (rsc|op)_defaults: <meta_attributes id="(rsc|op)-options">/,
  },
  // Holdfast accepts the same statement twice in one input.
  { line: /^filter /, difference: /Duplicate resource: / },
  // Holdfast merges a second `fencing_topology` into the existing one.
  { line: /^fencing_topology /, difference: /Found existing fencing_topology/ },
  // In Holdfast, `-F` overrides checks against agent metadata but does not commit an invalid configuration.
  { line: /^-F /, difference: /invalid configuration: / },
  // Holdfast merges multiple `select` clauses of an alert.
  {
    line: /^alert .* select .* select /,
    difference: /<\/select_\w+><\/><select>|<select_\w+><\/><\/><select>/,
  },
  { line: /^configure alert .* select .* select /, difference: /Extra element alerts/ },
  // Holdfast converts legacy `default-*` properties to the equivalent defaults.
  { line: /^configure property default-/, difference: /there: .*nvpair/ },
  // Like newer pcs versions, Holdfast refuses what pcs 0.11 only reports as deprecated.
  { line: /^stonith /, difference: /is deprecated and will be removed/ },
  // Holdfast removes a deleted resource from its tags. pcs refuses the deletion.
  { line: /^(resource|stonith) (delete|remove) /, difference: /it is referenced in the tag/ },
  // When a resource is cloned, Holdfast also updates resource sets to name the clone.
  { line: /^resource (clone|promotable) /, difference: /here: .*<resource_set>/ },
  // Holdfast can move whole clones and bundles.
  { line: /^resource move-with-constraint /, difference: /cannot move (cloned|bundle) resources/ },
  // Holdfast allows `resource meta` on a bundle.
  { line: /^resource meta /, difference: /unable to find a resource\/clone\/group: bu/ },
  // Holdfast resolves an agent name without a provider to `heartbeat`. pcs refuses it as ambiguous.
  { line: /^resource create /, difference: /Multiple agents match/ },
  // Holdfast refuses an invalid property value even with `--force`.
  { line: /^property set .* --force$/, difference: /invalid configuration: / },
  // Holdfast refuses invalid values that Pacemaker would ignore or reject only later.
  {
    line: /^(resource|stonith|constraint location) /,
    difference: /is not a (score|duration)|is not a number from 1 to 9|refers to resource/,
  },
  {
    line: /^(resource|stonith|constraint location) /,
    difference: /invalid value ".*" for [\w-]+($|: expected a number or an ascending range)/m,
  },
  // Holdfast refuses a defaults set that has a node rule but no values, because it would have no effect.
  { line: /^resource op defaults set create /, difference: /requires at least one value/ },
  // Holdfast accepts a whole rule as one quoted argument, as it does for defaults.
  { line: /^constraint location \S+ rule "[^"]+"$/, difference: /not a valid rule expression/ },
  // Holdfast can delete several resources at once, and tolerates a repeated ID.
  { line: /^resource (delete|remove) \S+ \S/, difference: /Usage: pcs resource (delete|remove)/ },
  { line: /^alert remove (\S+) \1$/, difference: /does not exist/ },
  // Holdfast accepts an unknown system service in a CIB file, which may be meant for another host.
  { line: /^resource create \S+ (systemd|lsb|service):/, difference: /does not provide valid metadata/ },
  // Holdfast refuses fence devices in `resource` commands, and has non-voting nodes instead of remote nodes.
  {
    line: /^resource /,
    difference: /pcs stonith create|cannot be in a group|remote nodes and guest nodes are not supported/,
  },
  // Holdfast applies to a CIB file some commands that pcs supports only on a live cluster.
  { line: /^(resource|stonith) /, difference: /there: Error: .*'(-f|--force|--brief)'/ },
  { line: /^constraint location \S+ rule /, difference: /unexpected '(to|days=1)'/ },
  { line: /^resource defaults set .* days=/, difference: /invalid duration option 'days'/ },
  // Holdfast converts the legacy score of an ordering to the equivalent kind.
  { line: /^constraint order .* score=/, difference: /^other result/ },
  // Holdfast allows changing `cluster-name`, which is only the displayed name.
  {
    line: /^property (un)?set .*cluster-name/,
    difference: /invalid cluster property option|cannot be removed/,
  },
  // Pacemaker prints the node type `cluster`, which its own schema does not allow.
  { line: /^crmadmin .*--output-as=xml$/, difference: /there: .*type="cluster"/s },
  // Holdfast refuses an invalid value for `no-quorum-policy`.
  { line: /^crm_attribute .*no-quorum-policy /, difference: /is not one of/ },
  // Holdfast omits the current time, which Ansible would report as a change.
  { line: /^cluster status$/, difference: /Last updated/ },
  // Holdfast lets one `filter` command move members from one group to another.
  { line: /^filter /, difference: /Child primitive:\S+ already in group/ },
];

/** Returns whether a difference between the original tool and Holdfast is intentional. */
export function isIntentional(line: string, difference: readonly string[]): boolean {
  const text = difference.join('\n');
  return INTENTIONAL_DIFFERENCES.some((each) => each.line.test(line) && each.difference.test(text));
}
