/** A difference that is wanted; the READMEs of crm-syntax and pcs-commands say why, in the tables at their ends. */
interface Wanted {
  readonly line: RegExp;
  /** Found in what differs. */
  readonly difference: RegExp;
}

const WANTED: readonly Wanted[] = [
  // The tag follows.
  { line: /^(configure )?rename [ac] /, difference: /obj_ref id="new/ },
  { line: /^rename /, difference: /there: <primitive [^>]*template=/ },
  // It would name nothing.
  { line: /^(configure )?tag /, difference: /refers to resource \S+, which does not exist/ },
  // Any word for yes and no.
  { line: /^resource maintenance \S+ no$/, difference: /Expected <resource> \[on\|off/ },
  // The reference asks it of the clone, which has none.
  { line: /^resource utilization /, difference: /Invalid configuration/ },
  // Values that the reference keeps and Pacemaker ignores.
  {
    line: /^resource (meta|utilization) /,
    difference: /the configuration is not valid: .* is not (a score|a whole number|one of)/,
  },
  // A slip.
  { line: /^show /, difference: /is no type of object/ },
  { line: /^show .*type:user/, difference: /acl_target/ },
  // Old and new ways to say that a clone is promotable are one.
  { line: /^show\b/, difference: /there: .*^ms \S+/ms },
  { line: /^show .*type:(ms|clone)/, difference: /promotable/ },
  // Newer versions leave out what is assumed.
  { line: /^show /, difference: /there: .*string:(eq|ne) /s },
  // Pacemaker knows more parts of dates, and periods without an end.
  { line: /date spec seconds=/, difference: /near <seconds=1>/ },
  { line: /date in start=\S+ (?!end=|\w+=\d)/, difference: /Expected at least 2 name-value pairs/ },
  // Told when it is typed, or when it is committed.
  {
    line: /^commit/,
    difference: /the configuration is not valid: .* is not (a score|a whole number|one of)/,
  },
  // An agent that has no promote.
  { line: /^(verify|configure )/, difference: /cannot be promoted/ },
  // No schema knows operators in capitals.
  { line: /./, difference: /there: .* operation="[A-Z]+"/ },
  // Capacities have no name of a node.
  { line: /^\s*role .*nodeutil:/i, difference: /there: .*\/utilization\[@uname=/ },
  // Attributes may stand behind parameters.
  { line: / op /, difference: /Attribute order error/ },
  // The way to load may be left out.
  { line: /^load \S+$/, difference: /Expected 2 arguments/ },
  // The reference stumbles over tags, whose members go first.
  { line: /^(load|erase)\b/, difference: /^there: ERROR: object \S+ does not exist$/m },
  // One set for all attributes of a node.
  {
    line: /^node (ready|maintenance|attribute) /,
    difference: /there: <node .*<\/><\/><instance_attributes>/,
  },
  // Said of what is managed anyway.
  { line: /^resource maintenance /, difference: /there: .*name="is-managed" value="true"/ },
  // Options go into a set of another kind that has the same id.
  { line: /^(property|rsc_defaults|op_defaults) /, difference: /there is already an object set\d+/ },
  // A default that a set has already is changed there.
  {
    line: /^\s*(rsc|op)_defaults (?!set|\$id|rule)/i,
    difference: /there: (rsc|op)_defaults: <meta_attributes id="(rsc|op)-options">/,
  },
  // The same statement twice in a text does no harm.
  { line: /^filter /, difference: /Duplicate resource: / },
  // Levels of new targets are added.
  { line: /^fencing_topology /, difference: /Found existing fencing_topology/ },
  // Force is against the word of agents, not for what no Pacemaker can use.
  { line: /^-F /, difference: /the configuration is not valid/ },
  // Kinds of events count together.
  {
    line: /^alert .* select .* select /,
    difference: /<\/select_\w+><\/><select>|<select_\w+><\/><\/><select>/,
  },
  { line: /^configure alert .* select .* select /, difference: /Extra element alerts/ },
  // Old options become the defaults that they were.
  { line: /^configure property default-/, difference: /there: .*nvpair/ },
  // Newer versions of pcs refuse what this one calls deprecated.
  { line: /^stonith /, difference: /is deprecated and will be removed/ },
  // The tag loses what is removed.
  { line: /^(resource|stonith) (delete|remove) /, difference: /it is referenced in the tag/ },
  // Sets name the clone, too.
  { line: /^resource (clone|promotable) /, difference: /here: .*<resource_set>/ },
  // Whole clones and bundles can be moved.
  { line: /^resource move-with-constraint /, difference: /cannot move (cloned|bundle) resources/ },
  // Bundles have meta attributes.
  { line: /^resource meta /, difference: /unable to find a resource\/clone\/group: bu/ },
  // The provider that a statement means without one.
  { line: /^resource create /, difference: /Multiple agents match/ },
  // Nobody can use a value that is none, forced or not.
  { line: /^property set .* --force$/, difference: /the configuration is not valid/ },
  // A value that is none would be ignored by Pacemaker, or refused when it is too late.
  {
    line: /^(resource|stonith|constraint location) /,
    difference: /is no value of|is not a (score|duration)|is not a number from 1 to 9|refers to resource/,
  },
  // The agent does not know it.
  { line: /^resource op add /, difference: /has no operation/ },
  // A rule about nodes in a set without values changes nothing.
  { line: /^resource op defaults set create /, difference: /there is no value for them/ },
  // A lost machine would keep its resources.
  { line: /^stonith disable /, difference: /no fence device would be left/ },
  // The whole rule may be one word, as in defaults.
  { line: /^constraint location \S+ rule "[^"]+"$/, difference: /not a valid rule expression/ },
  // What is said again, or to several at once, does no harm.
  { line: /^resource (delete|remove) \S+ \S/, difference: /Usage: pcs resource (delete|remove)/ },
  { line: /^alert remove (\S+) \1$/, difference: /does not exist/ },
  // A file may be another machine's, whose services are not known here.
  { line: /^resource create \S+ (systemd|lsb|service):/, difference: /does not provide valid metadata/ },
  // Fence devices are not among the resources, and machines without a vote are members.
  { line: /^resource /, difference: /pcs stonith create|which no group has|are members, too/ },
  // What only a running cluster can do there is done to the file.
  { line: /^(resource|stonith) /, difference: /there: Error: .*'(-f|--force|--brief)'/ },
  { line: /^constraint location \S+ rule /, difference: /unexpected '(to|days=1)'/ },
  { line: /^resource defaults set .* days=/, difference: /invalid duration option 'days'/ },
  // The score of an order is the old word for its kind.
  { line: /^constraint order .* score=/, difference: /^other result/ },
  // It is the name that the cluster shows.
  {
    line: /^property (un)?set .*cluster-name/,
    difference: /invalid cluster property option|cannot be removed/,
  },
  // The reference's own schema has no type of this name.
  { line: /^crmadmin .*--output-as=xml$/, difference: /there: .*type="cluster"/s },
  // A value that is none.
  { line: /^crm_attribute .*no-quorum-policy /, difference: /is not one of/ },
  // One line moves members from group to group.
  { line: /^filter /, difference: /Child primitive:\S+ already in group/ },
];

/** True for a difference between the shells that is wanted. */
export function isOnPurpose(line: string, difference: readonly string[]): boolean {
  const text = difference.join('\n');
  return WANTED.some((each) => each.line.test(line) && each.difference.test(text));
}
