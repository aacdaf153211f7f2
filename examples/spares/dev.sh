# Setup for `holdfast dev --example spares`; the client checks the first service.
machines=4
address1=10.77.2.101
unit1=hello@81
address2=10.77.2.102
unit2=hello@82
active=address1
ask='curl -sf -m 1 http://10.77.2.101:81/'
