# The test appends the guide's own settings. The tool can read the node's data only if it applies these aliases too.
pekko.serialization.jackson.murmuration-cbor.aliases:
  "[com.example.Customer$Order]": com.example.Purchase
  "[com.example.Customer$Place]": com.example.Buy
