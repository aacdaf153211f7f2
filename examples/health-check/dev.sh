# Setup for `holdfast dev --example health-check`: `touch /srv/unfit` makes the check fail on a node.
address=10.77.2.100
check='test ! -e /srv/unfit'
active=checked-address
ask='ping -c 1 -W 1 10.77.2.100'
