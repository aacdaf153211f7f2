# $provider is crm or pcs. $round is 1, or 2 to change some objects and remove others.
$ensure = if $round == '2' { absent } else { present }
# On Debian, the module lets pcs add the agent's suggested operations, and removes undeclared ones in the next run.
$suggested = ['start', 'stop', 'reload', 'migrate_to', 'migrate_from'].map |$action| {
  Hash([$action, { 'interval' => '0s', 'timeout' => '20s' }])
}
$dummy = {
  provider        => $provider,
  primitive_class => 'ocf',
  provided_by     => 'heartbeat',
  primitive_type  => 'Dummy',
  operations      => $suggested + [{ 'monitor' => { 'interval' => '30s' } }],
}

cs_property { 'batch-limit': ensure => $ensure, provider => $provider, value => "1${round}" }
cs_rsc_defaults { 'resource-stickiness': provider => $provider, value => "10${round}" }
cs_primitive { 'web': parameters => { 'fake' => "round ${round}" }, metadata => { 'priority' => '2' }, * => $dummy }
cs_primitive { ['address', 'cache']: * => $dummy }
cs_primitive { 'spare': ensure => $ensure, * => $dummy }
cs_group { 'front': provider => $provider, primitives => ['address'] }
cs_clone { 'caches': provider => $provider, primitive => 'cache', clone_max => '1' }
cs_location { 'web-here': provider => $provider, primitive => 'web', node_name => 'pcmk-1', score => "5${round}" }
cs_location { 'web-by-rack':
  provider  => $provider,
  primitive => 'web',
  rules     => ['a', 'b'].map |$rack| {
    Hash(["in-${rack}", { 'score' => '5', 'expression' => [{ 'attribute' => 'rack', 'operation' => 'eq', 'value' => $rack }] }])
  },
}
cs_colocation { 'together': ensure => $ensure, provider => $provider, primitives => ['front', 'web'], require => Cs_group['front'] }
cs_order { 'front-first': ensure => $ensure, provider => $provider, first => 'front', second => 'web' }
