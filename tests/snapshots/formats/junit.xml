<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="protoward" tests="10" skipped="1" failures="7" errors="2">
    <testsuite name="files" tests="4" skipped="1" errors="0" failures="3">
        <testcase name="TYPE_CHANGED: shop.Order.id" classname="files" file="order, next.proto">
            <failure message="`shop.Order.id` changed from int64 to string" type="TYPE_CHANGED">`shop.Order.id` changed from int64 to string
existing: history/v2.proto:5:3
lost (BACKWARD): {&quot;id&quot;: 500} written in v2.proto reads as {} here
lost (FORWARD): {&quot;id&quot;: &quot;abc&quot;} written here reads as {} in v2.proto
also affects: v1.proto
help: keep `id` and add a new field, for example `string id_text = 7;`</failure>
        </testcase>
        <testcase name="UTF8_VALIDATION_ADDED: shop.Order.customer" classname="files" file="order, next.proto">
            <failure message="`shop.Order.customer` must now be valid UTF-8" type="UTF8_VALIDATION_ADDED">`shop.Order.customer` must now be valid UTF-8
existing: history/v1.proto:6:12
refused (BACKWARD): text that is not valid UTF-8 cannot be parsed here
help: accept it: it was introduced in v2.proto</failure>
        </testcase>
        <testcase name="TYPE_CHANGED: shop.Order.note" classname="files" file="order, next.proto">
            <skipped message="allowed: no client reads note, 100% &quot;sure&quot; &lt;yes&gt;"/>
        </testcase>
        <testcase name="ONEOF_CONFLICT: shop.Order.payment" classname="files" file="order, next.proto">
            <failure message="oneof `shop.Order.payment` now contains fields that could previously be set together" type="ONEOF_CONFLICT">oneof `shop.Order.payment` now contains fields that could previously be set together
existing: history/v2.proto:11:3
lost (BACKWARD): {&quot;card&quot;: &quot;abc&quot;, &quot;invoice&quot;: &quot;xyz&quot;} written in v2.proto reads as {&quot;invoice&quot;: &quot;xyz&quot;} here
help: keep existing fields outside the oneof and add only new fields to it</failure>
        </testcase>
        <system-out>files: 3 breaking changes, 1 allowed break and 2 warnings against 2 versions (FULL_TRANSITIVE); 1 fixable with `--fix`

NOT_RESERVED: field `shop.Order.old` was removed but not reserved
existing: history/v2.proto:12:3
help: add `reserved 6; reserved &quot;old&quot;;`

PRESENCE_CHANGED: `shop.Order.invoice` gained presence
existing: history/v2.proto:11:3
impact: a zero or empty value written in v2.proto is not set here
help: keep `invoice` unchanged and add a new field
help: or accept the change if readers treat a missing `invoice` as zero</system-out>
    </testsuite>
    <testsuite name="topic: shop.Order" tests="5" skipped="0" errors="1" failures="4">
        <testcase name="UNSUPPORTED_FEATURE: shop.Order" classname="topic: shop.Order" file="order, next.proto">
            <error message="`shop.Order` cannot be compared: extension range or MessageSet" type="UNSUPPORTED_FEATURE">`shop.Order` cannot be compared: extension range or MessageSet
existing: history/v1.proto:4:9
path: shop.Order
help: only older versions are affected: use a strategy without `_TRANSITIVE`</error>
        </testcase>
        <testcase name="TYPE_CHANGED: shop.Order.id" classname="topic: shop.Order" file="order, next.proto">
            <failure message="`shop.Order.id` changed from int64 to string" type="TYPE_CHANGED">`shop.Order.id` changed from int64 to string
existing: history/v2.proto:5:3
lost (BACKWARD): {&quot;id&quot;: 500} written in v2.proto reads as {} here
lost (FORWARD): {&quot;id&quot;: &quot;abc&quot;} written here reads as {} in v2.proto
also affects: v1.proto
path: shop.Order.id, field 1
help: keep `id` and add a new field, for example `string id_text = 7;`</failure>
        </testcase>
        <testcase name="UTF8_VALIDATION_ADDED: shop.Order.customer" classname="topic: shop.Order" file="order, next.proto">
            <failure message="`shop.Order.customer` must now be valid UTF-8" type="UTF8_VALIDATION_ADDED">`shop.Order.customer` must now be valid UTF-8
existing: history/v1.proto:6:12
refused (BACKWARD): text that is not valid UTF-8 cannot be parsed here
path: shop.Order.customer, field 2
help: use a strategy without `_TRANSITIVE`: it was introduced in v2.proto</failure>
        </testcase>
        <testcase name="TYPE_CHANGED: shop.Order.note" classname="topic: shop.Order" file="order, next.proto">
            <failure message="`shop.Order.note` changed from bytes to string" type="TYPE_CHANGED">`shop.Order.note` changed from bytes to string
existing: history/v2.proto:7:3
refused (BACKWARD): {&quot;note&quot;: &quot;/w==&quot;} written in v2.proto cannot be parsed here
also affects: v1.proto
path: shop.Order.note, field 3
help: keep `note` and add a new field, for example `string note_text = 8;`</failure>
        </testcase>
        <testcase name="ONEOF_CONFLICT: shop.Order.payment" classname="topic: shop.Order" file="order, next.proto">
            <failure message="oneof `shop.Order.payment` now contains fields that could previously be set together" type="ONEOF_CONFLICT">oneof `shop.Order.payment` now contains fields that could previously be set together
existing: history/v2.proto:11:3
lost (BACKWARD): {&quot;card&quot;: &quot;abc&quot;, &quot;invoice&quot;: &quot;xyz&quot;} written in v2.proto reads as {&quot;invoice&quot;: &quot;xyz&quot;} here
path: shop.Order.payment, field 5
help: keep existing fields outside the oneof and add only new fields to it</failure>
        </testcase>
        <system-out>topic, shop.Order: 4 breaking changes, 1 undecided finding and 2 warnings against 2 versions (pulsar profile); the broker rejects it under FULL_TRANSITIVE; 1 fixable with `--fix`

PRESENCE_CHANGED: `shop.Order.invoice` gained presence
existing: history/v2.proto:11:3
impact: a zero or empty value written in v2.proto is not set here
help: keep `invoice` unchanged and add a new field
help: or accept the change if readers treat a missing `invoice` as zero

NOT_RESERVED: field `shop.Order.old` was removed but not reserved
existing: history/v2.proto:12:3
help: add `reserved 6; reserved &quot;old&quot;;`

note: this assumes a broker with PIP-246, which is not on by default: without it, only the names of root messages are compared, as with `--checker root-name`</system-out>
    </testsuite>
    <testsuite name="broken" tests="1" skipped="0" errors="1" failures="0">
        <testcase name="invalid-schema: broken.proto" classname="broken" file="broken.proto">
            <error message="expected `;`, found `}`" type="invalid-schema">expected `;`, found `}`
help: add `;` after `1`</error>
        </testcase>
        <system-out>broken: 1 error (FULL_TRANSITIVE)</system-out>
    </testsuite>
</testsuites>
