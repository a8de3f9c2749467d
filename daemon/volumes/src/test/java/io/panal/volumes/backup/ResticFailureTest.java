package io.panal.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which of restic's failures are worth another attempt.
class ResticFailureTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            Fatal: wrong password or no key found                                    | WRONG_PASSWORD | false | false
            Fatal: unable to open config file: Stat: Access Denied.                  | DENIED         | false | true
            Fatal: unable to open config file: stat /b/config: no such file          | MISSING        | false | true
            unable to open config file: dial tcp 192.0.2.1:443: i/o timeout          | SILENT         | true  | false
            x509: certificate signed by unknown authority                            | UNTRUSTED      | false | true
            Host key verification failed. unable to start the sftp session           | WRONG_HOST     | false | false
            kex_exchange_identification: read; unable to start the sftp session      | BUSY           | false | false
            write /b/data: no space left on device                                   | FULL           | false | true
            something new                                                            | OTHER          | false | false
            """)
    void theMostSpecificCauseCounts(String stderr, ResticFailure expected, boolean isTransient, boolean isPermanent) {
        ResticFailure failure = ResticFailure.classify(stderr);

        assertThat(failure).isEqualTo(expected);
        assertThat(failure.isTransient()).isEqualTo(isTransient);
        assertThat(failure.isPermanent()).isEqualTo(isPermanent);
    }
}
