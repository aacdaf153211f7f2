# The first resource that Puppet reads is not the shadow CIB, whose provider would wait a minute for an admin_epoch.
cs_property { 'migration-limit': provider => $provider, value => '3' }
-> cs_shadow { 'draft': provider => $provider }
cs_property { 'node-action-limit': provider => $provider, value => '7', cib => 'draft' }
cs_commit { 'draft': provider => $provider }
