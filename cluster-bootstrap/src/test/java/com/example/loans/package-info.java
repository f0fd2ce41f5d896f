/** One release of an application whose types change. */
@NullMarked
package com.example.loans;

import org.jspecify.annotations.NullMarked;
