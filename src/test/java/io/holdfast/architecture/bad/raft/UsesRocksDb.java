package io.holdfast.architecture.bad.raft;

import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Violation: uses RocksDB outside the store package. */
final class UsesRocksDb {

    RocksDB open(String directory) throws RocksDBException {
        return RocksDB.open(directory);
    }
}
