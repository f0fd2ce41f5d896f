/** The strict JSON form of an application's records, and its schemas. Internal. */
@NullMarked
package io.murmuration.http.json;

import org.jspecify.annotations.NullMarked;
