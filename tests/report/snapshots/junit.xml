<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="protoward" tests="12" failures="7" errors="4" skipped="1">
  <testsuite name="files" tests="6" failures="3" errors="2" skipped="1">
    <testcase name="UTF8_VALIDATION_ADDED: order, next.proto" classname="files" file="tests/report/example/order, next.proto">
      <failure type="UTF8_VALIDATION_ADDED" message="strings in `order, next.proto` now have to be valid UTF-8">strings in `order, next.proto` now have to be valid UTF-8
refused: text that is not valid UTF-8 cannot be parsed here
existing: tests/report/example/history/v1.proto:1:1
help: v2.proto already contains this change, so undoing it would break v2.proto: accept it (`-v` shows how)</failure>
    </testcase>
    <testcase name="UNSUPPORTED_FEATURE: shop.Order" classname="files" file="tests/report/example/order, next.proto">
      <error type="UNSUPPORTED_FEATURE" message="`shop.Order` cannot be compared: extension range or MessageSet">`shop.Order` cannot be compared: extension range or MessageSet
existing: tests/report/example/history/v1.proto:4:9
help: v2.proto already contains this change, so undoing it would break v2.proto: accept it (`-v` shows how)</error>
    </testcase>
    <testcase name="TYPE_CHANGED: shop.Order.id" classname="files" file="tests/report/example/order, next.proto">
      <failure type="TYPE_CHANGED" message="`shop.Order.id` changed from int64 to string">`shop.Order.id` changed from int64 to string
lost: {&quot;id&quot;: 500} written in v2.proto reads as {} here
lost: {&quot;id&quot;: &quot;abc&quot;} written here reads as {} in v2.proto
also affects: v1.proto
existing: tests/report/example/history/v2.proto:5:3
help: keep `id`, and add a new field, for example `string id_text = 7;`</failure>
    </testcase>
    <testcase name="TYPE_CHANGED: shop.Order.note" classname="files" file="tests/report/example/order, next.proto">
      <skipped message="accepted: no client reads note, 100% &quot;sure&quot; &lt;yes&gt;"/>
    </testcase>
    <testcase name="ONEOF_CONFLICT: shop.Order.payment" classname="files" file="tests/report/example/order, next.proto">
      <failure type="ONEOF_CONFLICT" message="oneof `shop.Order.payment` now contains fields that could previously be set together">oneof `shop.Order.payment` now contains fields that could previously be set together
lost: {&quot;card&quot;: &quot;abc&quot;, &quot;invoice&quot;: &quot;xyz&quot;} written in v2.proto reads as {&quot;invoice&quot;: &quot;xyz&quot;} here
existing: tests/report/example/history/v2.proto:11:3
help: keep existing fields outside the oneof, and add new ones to it</failure>
    </testcase>
    <testcase name="syntax: history/v3.proto" classname="files" file="history/v3.proto">
      <error type="syntax" message="expected `;`, found\n::error::\u{1b}[31m">expected `;`, found\n::error::\u{1b}[31m
help: end the statement</error>
    </testcase>
    <system-out>files: 3 breaking changes, 1 undecided finding, 1 error, 1 accepted break (tests/report/example/order, next.proto compared with 2 versions, FULL_TRANSITIVE)

FIELD_NOT_RESERVED: field `old` was removed from `shop.Order` but not reserved
help: add `reserved 6; reserved &quot;old&quot;;`

note: this accepted break does not occur: TYPE_CHANGED at `shop.Order.gone`
help: remove it once you no longer compare with a release or version from before the change: it could hide a later break

note: version 2 is the latest</system-out>
  </testsuite>
  <testsuite name="tests/report/example/order, next.proto: shop.Order" tests="6" failures="4" errors="2" skipped="0">
    <testcase name="UNSUPPORTED_FEATURE: shop.Order" classname="tests/report/example/order, next.proto: shop.Order" file="tests/report/example/history/v1.proto">
      <error type="UNSUPPORTED_FEATURE" message="`shop.Order` cannot be compared: extension range or MessageSet">`shop.Order` cannot be compared: extension range or MessageSet
path: shop.Order
existing: tests/report/example/history/v1.proto:4:9
help: check this message yourself: the contract does not cover extensions</error>
    </testcase>
    <testcase name="TYPE_CHANGED: shop.Order.id" classname="tests/report/example/order, next.proto: shop.Order" file="tests/report/example/order, next.proto">
      <failure type="TYPE_CHANGED" message="`shop.Order.id` changed from int64 to string">`shop.Order.id` changed from int64 to string
lost: {&quot;id&quot;: 500} written in v2.proto reads as {} here
lost: {&quot;id&quot;: &quot;abc&quot;} written here reads as {} in v2.proto
also affects: v1.proto
path: shop.Order.id, field 1
existing: tests/report/example/history/v2.proto:5:3
help: keep `id`, and add a new field, for example `string id_text = 7;`</failure>
    </testcase>
    <testcase name="UTF8_VALIDATION_ADDED: order, next.proto" classname="tests/report/example/order, next.proto: shop.Order" file="tests/report/example/order, next.proto">
      <failure type="UTF8_VALIDATION_ADDED" message="strings in `order, next.proto` now have to be valid UTF-8">strings in `order, next.proto` now have to be valid UTF-8
refused: text that is not valid UTF-8 cannot be parsed here
path: shop.Order.customer, field 2
existing: tests/report/example/history/v1.proto:1:1
help: make sure that all stored text is valid UTF-8, or turn validation off (possible in editions)</failure>
    </testcase>
    <testcase name="TYPE_CHANGED: shop.Order.note" classname="tests/report/example/order, next.proto: shop.Order" file="tests/report/example/order, next.proto">
      <failure type="TYPE_CHANGED" message="`shop.Order.note` changed from bytes to string">`shop.Order.note` changed from bytes to string
refused: {&quot;note&quot;: &quot;/w==&quot;} written in v2.proto cannot be parsed here: not valid UTF-8
also affects: v1.proto
path: shop.Order.note, field 3
existing: tests/report/example/history/v2.proto:7:3
help: keep `note`, and add a new field, for example `string note_text = 8;`</failure>
    </testcase>
    <testcase name="ONEOF_CONFLICT: shop.Order.payment" classname="tests/report/example/order, next.proto: shop.Order" file="tests/report/example/order, next.proto">
      <failure type="ONEOF_CONFLICT" message="oneof `shop.Order.payment` now contains fields that could previously be set together">oneof `shop.Order.payment` now contains fields that could previously be set together
lost: {&quot;card&quot;: &quot;abc&quot;, &quot;invoice&quot;: &quot;xyz&quot;} written in v2.proto reads as {&quot;invoice&quot;: &quot;xyz&quot;} here
path: shop.Order.payment, field 5
existing: tests/report/example/history/v2.proto:11:3
help: keep existing fields outside the oneof, and add new ones to it</failure>
    </testcase>
    <testcase name="syntax: history/v3.proto" classname="tests/report/example/order, next.proto: shop.Order" file="history/v3.proto">
      <error type="syntax" message="expected `;`, found\n::error::\u{1b}[31m">expected `;`, found\n::error::\u{1b}[31m
help: end the statement</error>
    </testcase>
    <system-out>4 breaking changes, 1 undecided finding, 1 error in shop.Order (tests/report/example/order, next.proto compared with 2 versions, FULL_TRANSITIVE)</system-out>
  </testsuite>
</testsuites>
