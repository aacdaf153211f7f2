<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Holdfast</short>
  <description>Links between the nodes of a Holdfast cluster.</description>
  <port protocol="tcp" port="7420"/>
  <port protocol="udp" port="7420"/>
</service>
