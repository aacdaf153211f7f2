# Setup for `holdfast dev --example web-with-database`.
needs='mkfs.ext4 psql'
disk=256
device=/dev/shared-disk
address=10.77.2.100
unit=hello@80
active=site-address
ask='curl -sf -m 1 http://10.77.2.100/'

prepare() { [ "$1" != 1 ] || mkfs.ext4 -q "$device"; }
