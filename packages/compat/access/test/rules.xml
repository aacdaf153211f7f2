<cib crm_feature_set="3.0.14" validate-with="pacemaker-3.8" epoch="10" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="opts">
        <nvpair id="opts-a" name="enable-acl" value="true"/>
        <nvpair id="opts-x" name="no-quorum-policy" value="stop"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <instance_attributes id="n1a">
          <nvpair id="n1a-s" name="standby" value="off"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="web" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="web-m">
          <nvpair id="web-m-tr" name="target-role" value="Started"/>
        </meta_attributes>
        <instance_attributes id="web-i">
          <nvpair id="web-i-p" name="password" value="secret"/>
        </instance_attributes>
      </primitive>
      <group id="g">
        <primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/>
        <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2">
          <operations>
            <op id="ip-mon" name="monitor" interval="10"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="loc" rsc="web" node="n1" score="10"/>
    </constraints>
    <acls>
      <acl_role id="r">RULES</acl_role>
      <acl_target id="games"><role id="r"/></acl_target>
    </acls>
  </configuration>
  <status/>
</cib>
