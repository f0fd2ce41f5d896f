package io.murmuration.sharding;

/**
 * Maps keys to shards. This is a stored format: a different result would hide a key's data in another shard. Version 1
 * is 64-bit FNV-1a over the UTF-16 code units, then MurmurHash3's 64-bit finalizer, then the unsigned remainder.
 */
final class KeyHash {
    private KeyHash() {}

    static int shardOf(String key, int shards) {
        long hash = 0xcbf29ce484222325L;
        for (int at = 0; at < key.length(); at++) {
            hash = (hash ^ key.charAt(at)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return (int) Long.remainderUnsigned(hash ^ (hash >>> 33), shards);
    }
}
