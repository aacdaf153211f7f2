import { describe, expect, it } from 'vitest';
import { withLines } from '../../src/text/locate-errors.ts';

const XML = `<resources>
  <!-- <primitive id="b" class="old"/>
  -->
  <primitive
      id="a" class="ocf" provider="holdfast"
      type="vipp"/>
  <primitive id="b" class="ocf" provider="holdfast" type="vip">
    <instance_attributes id="b-params">
      <nvpair id="b-1" name="nicc" value="lo"/>
    </instance_attributes>
  </primitive>
  <primitive id="c" class="ocf" provider="holdfast" type="vip">
    <instance_attributes id="c-params"><nvpair id="c-1" name="ip" value="192.0.2.1"/></instance_attributes>
  </primitive>
</resources>`;

describe.each([
  ['LF', XML],
  ['CRLF', XML.replaceAll('\n', '\r\n')],
])('in XML with %s', (_, text) => {
  it.each([
    ['a start tag of several lines', 'a', 'a: the agent is unknown', 'line 4, column 3'],
    ['an attribute in such a tag', 'a', 'a: "vipp" is unknown', 'line 6, column 13'],
    ['a parameter', 'b', 'b: nicc: no such parameter, did you mean nic?', 'line 9, column 30'],
    ['an element that a comment repeats', 'b', 'b: parameter ip is required', 'line 7, column 3'],
    ['an element, not a word of the syntax', 'c', 'c: name or value is missing', 'line 12, column 3'],
  ])('finds %s', (_, id, problem, place) => {
    const [found] = withLines([{ id, entity: `resource/${id}`, problem }], [{ text }]);
    expect(found?.problem).toBe(`${problem} (${place})`);
  });
});
